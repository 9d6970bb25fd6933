/** Loaded when a cluster starts, so that a script without one does not compile them. */
export { Coordinator } from "@fanfold/coordinator";
export { loadInlineExecutor, loadOfFolder, WorkerDaemon } from "@fanfold/worker";
