export { httpRoutes, workerRoutes } from "./http/routes.js";
export { attemptSpansMax, JobTraces, type TracedAttempt } from "./job-traces.js";
export { type Expiry, expiryWarningMs } from "./metrics/credential-samples.js";
export { grafanaDashboard, metricsTable } from "./metrics/grafana-dashboard.js";
export { metricPrefix, metrics } from "./metrics/metrics-list.js";
export { Monitor } from "./monitor.js";
export { RecentLines } from "./recent-lines.js";
export { WorkerMonitor } from "./worker-monitor.js";
