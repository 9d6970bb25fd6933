/**
 * Serves the static files of the web page, which are read once. They contain no secrets, so they need no token,
 * unlike the data that the page shows.
 */
import { createHash } from "node:crypto";
import { readFile } from "node:fs/promises";
import type { IncomingMessage, ServerResponse } from "node:http";
import { join } from "node:path";
import { originOf } from "./access-control.js";

interface PageFile {
  readonly type: string;
  readonly body: Buffer;
  readonly etag: string;
}

const names: Readonly<Record<string, readonly [file: string, type: string]>> = {
  "/": ["index.html", "text/html; charset=utf-8"],
  "/page.js": ["page.js", "text/javascript; charset=utf-8"],
  "/page.css": ["page.css", "text/css; charset=utf-8"],
  "/favicon.svg": ["favicon.svg", "image/svg+xml"],
};

const missing = `<!doctype html><title>Fanfold</title><p>This coordinator was started without the page. Its data is at <code>/v1/jobs</code>.</p>`;

export class PageFiles {
  readonly #directory: string | undefined;
  readonly #peers: () => readonly string[];
  readonly #files = new Map<string, Promise<PageFile>>();

  /** `peers` returns the URLs of the other coordinators, to which the page may move. */
  constructor(directory: string | undefined, peers: () => readonly string[]) {
    this.#directory = directory;
    this.#peers = peers;
  }

  get #policy(): string {
    return [
      "default-src 'none'",
      "script-src 'self'",
      "style-src 'self'",
      "img-src 'self' data:",
      `connect-src 'self' ${this.#peers().map(originOf).join(" ")}`.trim(),
      "base-uri 'none'",
      "form-action 'none'",
      "frame-ancestors 'none'",
    ].join("; ");
  }

  async answer(path: string, request: IncomingMessage, response: ServerResponse): Promise<void> {
    const file = await this.#file(path).catch(() => undefined);
    if (file === undefined) {
      response
        .writeHead(path === "/" ? 200 : 404, { "content-type": "text/html; charset=utf-8" })
        .end(missing);
      return;
    }
    const headers = {
      "content-type": file.type,
      etag: file.etag,
      "cache-control": "no-cache",
      "content-security-policy": this.#policy,
      "x-content-type-options": "nosniff",
      "referrer-policy": "no-referrer",
      "cross-origin-opener-policy": "same-origin",
    };
    if (isNamed(file.etag, request.headers["if-none-match"])) response.writeHead(304, headers).end();
    else response.writeHead(200, { ...headers, "content-length": file.body.length }).end(file.body);
  }

  #file(path: string): Promise<PageFile> {
    let file = this.#files.get(path);
    if (file === undefined) {
      file = this.#read(path);
      this.#files.set(path, file);
    }
    return file;
  }

  async #read(path: string): Promise<PageFile> {
    const [name = "", type = ""] = names[path] ?? [];
    if (this.#directory === undefined || name === "") throw new Error("no page");
    const body = await readFile(join(this.#directory, name));
    const etag = `"${createHash("sha256").update(body).digest("base64url").slice(0, 22)}"`;
    return { type, body, etag };
  }
}

/** Returns whether the header lists the tag, which a compressing proxy may have marked as weak (RFC 9110, 13.1.2). */
function isNamed(etag: string, header: string | undefined): boolean {
  const tags = (header ?? "").split(",").map((tag) => tag.trim().replace(/^W\//, ""));
  return tags.includes(etag);
}
