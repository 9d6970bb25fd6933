/** The list of all HTTP routes. Any other path gets status 404, whatever the method. */
import { scheduleActions } from "@fanfold/protocol";

/**
 * `open` is for the page's files and the probes, which reveal nothing about jobs. The other levels need a
 * token.
 */
export type Access = "open" | "read" | "control";

export type RouteName =
  | "page"
  | "health"
  | "ready"
  | "metrics"
  | "me"
  | "cluster"
  | "consensus"
  | "replica"
  | "workers"
  | "events"
  | "stream"
  | "jobs"
  | "job"
  | "stage"
  | "attempts"
  | "shuffle"
  | "jobEvents"
  | "logs"
  | "params"
  | "profile"
  | "cancel"
  | "pause"
  | "resume"
  | "retry"
  | "drain"
  | "schedules"
  | "schedule"
  | "changeSchedule"
  | "log"
  | "workerLog"
  | "replicaLog";

export interface HttpRoute {
  readonly name: RouteName;
  readonly method: "GET" | "POST";
  /** The path pattern, in which `:x` matches one segment. */
  readonly path: string;
  readonly access: Access;
  /**
   * Whether the leader must answer. A follower forwards the request, and answers itself only if there is no
   * leader.
   */
  readonly isLeaders: boolean;
}

export const httpRoutes: readonly HttpRoute[] = [
  { name: "page", method: "GET", path: "/", access: "open", isLeaders: false },
  { name: "page", method: "GET", path: "/page.js", access: "open", isLeaders: false },
  { name: "page", method: "GET", path: "/page.css", access: "open", isLeaders: false },
  { name: "page", method: "GET", path: "/favicon.svg", access: "open", isLeaders: false },
  { name: "health", method: "GET", path: "/healthz", access: "open", isLeaders: false },
  { name: "ready", method: "GET", path: "/readyz", access: "open", isLeaders: false },
  { name: "metrics", method: "GET", path: "/metrics", access: "read", isLeaders: false },
  { name: "me", method: "GET", path: "/v1/me", access: "read", isLeaders: false },
  { name: "log", method: "GET", path: "/v1/log", access: "read", isLeaders: false },
  { name: "replicaLog", method: "GET", path: "/v1/replicas/:replica/log", access: "read", isLeaders: false },
  { name: "replica", method: "GET", path: "/v1/replica", access: "read", isLeaders: false },
  { name: "cluster", method: "GET", path: "/v1/cluster", access: "read", isLeaders: true },
  { name: "consensus", method: "GET", path: "/v1/consensus", access: "read", isLeaders: true },
  { name: "workers", method: "GET", path: "/v1/workers", access: "read", isLeaders: true },
  { name: "workerLog", method: "GET", path: "/v1/workers/:worker/log", access: "read", isLeaders: true },
  { name: "events", method: "GET", path: "/v1/events", access: "read", isLeaders: true },
  { name: "stream", method: "GET", path: "/v1/stream", access: "read", isLeaders: true },
  { name: "jobs", method: "GET", path: "/v1/jobs", access: "read", isLeaders: true },
  { name: "job", method: "GET", path: "/v1/jobs/:job", access: "read", isLeaders: true },
  { name: "stage", method: "GET", path: "/v1/jobs/:job/stages/:stage", access: "read", isLeaders: true },
  { name: "attempts", method: "GET", path: "/v1/jobs/:job/attempts", access: "read", isLeaders: true },
  { name: "shuffle", method: "GET", path: "/v1/jobs/:job/shuffle", access: "read", isLeaders: true },
  { name: "jobEvents", method: "GET", path: "/v1/jobs/:job/events", access: "read", isLeaders: true },
  { name: "logs", method: "GET", path: "/v1/jobs/:job/logs", access: "read", isLeaders: true },
  // Parameters and the names of functions belong to a job's code, which a read-only token may not see.
  { name: "params", method: "GET", path: "/v1/jobs/:job/params", access: "control", isLeaders: true },
  { name: "profile", method: "POST", path: "/v1/jobs/:job/profile", access: "control", isLeaders: true },
  { name: "cancel", method: "POST", path: "/v1/jobs/:job/cancel", access: "control", isLeaders: true },
  { name: "pause", method: "POST", path: "/v1/jobs/:job/pause", access: "control", isLeaders: true },
  { name: "resume", method: "POST", path: "/v1/jobs/:job/resume", access: "control", isLeaders: true },
  { name: "retry", method: "POST", path: "/v1/jobs/:job/retry", access: "control", isLeaders: true },
  { name: "schedules", method: "GET", path: "/v1/schedules", access: "read", isLeaders: true },
  { name: "schedule", method: "GET", path: "/v1/schedules/:schedule", access: "read", isLeaders: true },
  ...scheduleActions.map(
    (action): HttpRoute => ({
      name: "changeSchedule",
      method: "POST",
      path: `/v1/schedules/:schedule/${action}`,
      access: "control",
      isLeaders: true,
    }),
  ),
  { name: "drain", method: "POST", path: "/v1/workers/:worker/drain", access: "control", isLeaders: true },
];

/** The routes of a worker, which has no page and no data about jobs. */
export const workerRoutes: readonly HttpRoute[] = httpRoutes.filter(({ name }) =>
  ["health", "ready", "metrics", "log"].includes(name),
);

export interface FoundRoute {
  readonly route: HttpRoute;
  readonly params: Readonly<Record<string, string>>;
}

const segmentPattern = /^[A-Za-z0-9_][A-Za-z0-9._-]{0,99}$/;

/** Finds a request's route. Returns `"method"` if the path exists only for other methods. */
export function findRoute(
  method: string,
  path: string,
  routes: readonly HttpRoute[] = httpRoutes,
): FoundRoute | "method" | undefined {
  let isPathKnown = false;
  for (const route of routes) {
    const params = match(route.path, path);
    if (params === undefined) continue;
    isPathKnown = true;
    if (route.method === method || (method === "HEAD" && route.method === "GET")) return { route, params };
  }
  return isPathKnown ? "method" : undefined;
}

function match(pattern: string, path: string): Record<string, string> | undefined {
  const wanted = pattern.split("/");
  const given = path.split("/");
  if (wanted.length !== given.length) return undefined;
  const params: Record<string, string> = {};
  for (const [i, part] of wanted.entries()) {
    const segment = given[i]!;
    if (!part.startsWith(":")) {
      if (part !== segment) return undefined;
    } else if (segmentPattern.test(segment)) params[part.slice(1)] = segment;
    else return undefined;
  }
  return params;
}
