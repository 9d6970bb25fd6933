/** Publishes a job as a worker does, and is killed after the step that has a given number or name. */
import { useS3Access } from "@fanfold/stores";
import { publish, registerKinds } from "../dist/index.js";

registerKinds({ delta: () => import("../../delta/dist/index.js") });
const { request, access, step } = JSON.parse(process.argv[2]);
if (access !== undefined) useS3Access(access);
let done = 0;
await publish(request, (name) => {
  done += 1;
  if (done === step || (typeof step === "string" && name.startsWith(step)))
    process.kill(process.pid, "SIGKILL");
});
