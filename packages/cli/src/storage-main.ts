/** Runs one of the processes in which `fanfold worker` lists inputs and publishes outputs. */
import { serveStorage } from "@fanfold/worker";

serveStorage();
