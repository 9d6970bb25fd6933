export { type Expiry, expiryWarningMs } from "./credential-samples.js";
export { grafanaDashboard, metricsTable } from "./grafana-dashboard.js";
export { attemptSpansMax, JobTraces, type TracedAttempt } from "./job-traces.js";
export { metricPrefix, metrics } from "./metrics-list.js";
export { Monitor } from "./monitor.js";
export { RecentLines } from "./recent-lines.js";
export { httpRoutes, workerRoutes } from "./routes.js";
export { WorkerMonitor } from "./worker-monitor.js";
