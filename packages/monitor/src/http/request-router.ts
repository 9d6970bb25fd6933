/**
 * Checks the HTTP requests of a daemon: the caller's rate, the host name, the route and the access. It answers the
 * routes that every daemon has: probes, metrics and the log. The daemon answers the others.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import { FanfoldError } from "@fanfold/job";
import type { DaemonLogView } from "@fanfold/protocol";
import type { RateLimit } from "@fanfold/transport";
import { metricsType } from "../metrics/metrics-text.js";
import { AccessControl, type AccessControlOptions } from "./access-control.js";
import { CallerRates } from "./caller-rates.js";
import { answerError, answerJson } from "./json-answer.js";
import { type FoundRoute, findRoute, type HttpRoute } from "./routes.js";

export interface RequestRouterOptions extends AccessControlOptions {
  readonly routes: readonly HttpRoute[];
  /** Response headers that pages of other origins of this cluster may read. */
  readonly exposedHeaders: readonly string[];
  /** The limit on requests per client address; default `requestRate`. */
  readonly requestRate?: RateLimit | undefined;
}

export interface ReceptionHandlers {
  /** Answers a route. `search` is the part of the URL after the question mark. */
  answer(
    found: FoundRoute,
    search: string,
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> | void;
  /** Called after each response. `route` is the route's name, or "unknown". */
  answered(route: string, status: number): void;
  /** Returns "ok", or why the process is not ready. */
  readiness(query: URLSearchParams): string;
  metricsText(): Promise<string> | string;
  log(): DaemonLogView;
}

/** The maximum length of a request's path and query. */
const urlCharsMax = 2_048;

export class RequestRouter {
  readonly access: AccessControl;
  readonly #options: RequestRouterOptions;
  readonly #handlers: ReceptionHandlers;
  readonly #rates: CallerRates;

  constructor(options: RequestRouterOptions, handlers: ReceptionHandlers) {
    this.#options = options;
    this.#handlers = handlers;
    this.access = new AccessControl(options);
    this.#rates = new CallerRates(options.requestRate);
  }

  serve(request: IncomingMessage, response: ServerResponse): void {
    let route = "unknown";
    response.once("close", () => this.#handlers.answered(route, response.statusCode));
    // No route has a body. Bodies are discarded, and a caller that sends more than a little is disconnected.
    request.resume();
    this.#admit(request, response, (name) => {
      route = name;
    }).catch((error: unknown) => {
      if (response.headersSent) response.destroy();
      else answerError(response, error);
    });
  }

  async #admit(
    request: IncomingMessage,
    response: ServerResponse,
    named: (route: string) => void,
  ): Promise<void> {
    const url = request.url ?? "/";
    if (!this.#rates.admits(request.socket.remoteAddress ?? "", performance.now())) {
      response.setHeader("retry-after", "1");
      throw new FanfoldError("RATE_EXCEEDED", "Too many requests from this address.");
    }
    const refused = this.access.refuseAddress(request.headers);
    if (refused !== undefined || url.length > urlCharsMax) {
      const error = refused ?? { status: 400, code: "USAGE", message: "The URL is too long." };
      answerJson(response, error.status, { error: { code: error.code, message: error.message } });
      return;
    }
    this.#allowOrigin(request, response);
    if (request.method === "OPTIONS") {
      response.writeHead(204).end();
      return;
    }
    const [path = "/", search = ""] = url.split("?", 2);
    const found = findRoute(request.method ?? "GET", path, this.#options.routes);
    // The answer to a caller without access does not reveal which routes exist.
    const access = typeof found === "object" ? found.route.access : "read";
    const unknown = this.access.refusePeer(request, access);
    if (unknown !== undefined) {
      response.setHeader("www-authenticate", "Bearer");
      answerJson(response, unknown.status, { error: { code: unknown.code, message: unknown.message } });
    } else if (found === undefined) {
      answerJson(response, 404, { error: { code: "USAGE", message: "Not found." } });
    } else if (found === "method") {
      answerJson(response, 405, { error: { code: "USAGE", message: "This method is not allowed here." } });
    } else {
      named(found.route.name);
      await this.#answer(found, search, request, response);
    }
  }

  #answer(
    found: FoundRoute,
    search: string,
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> | void {
    switch (found.route.name) {
      case "health":
        return answerJson(response, 200, { status: "ok" });
      case "ready": {
        const status = this.#handlers.readiness(new URLSearchParams(search));
        return answerJson(response, status === "ok" ? 200 : 503, { status });
      }
      case "metrics":
        return Promise.resolve(this.#handlers.metricsText()).then((text) => {
          response.writeHead(200, { "content-type": metricsType, "cache-control": "no-store" });
          response.end(text);
        });
      case "log":
        return answerJson(response, 200, this.#handlers.log());
      default:
        return this.#handlers.answer(found, search, request, response);
    }
  }

  /** Allows requests of pages that another coordinator of this cluster has served. */
  #allowOrigin(request: IncomingMessage, response: ServerResponse): void {
    const { origin } = request.headers;
    if (origin === undefined) return;
    response.setHeader("access-control-allow-origin", origin);
    response.setHeader("vary", "origin");
    response.setHeader("access-control-allow-headers", "authorization, last-event-id");
    response.setHeader("access-control-allow-methods", "GET, POST");
    response.setHeader("access-control-expose-headers", this.#options.exposedHeaders.join(", "));
    response.setHeader("access-control-max-age", "600");
  }
}
