import { triedPackage } from "./tried-package.js";

console.log(`${triedPackage()} runs a script and a job.`);
