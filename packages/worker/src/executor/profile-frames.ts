/** Translates the functions of a V8 profile from a job's bundle to the user's own names, files and lines. */
import { readFileSync } from "node:fs";
import type { Runtime } from "node:inspector";
import type { SourceMap, SourceMapping } from "node:module";
import type { ProfileFrame } from "@fanfold/protocol";

const nameCharsMax = 200;
const urlCharsMax = 500;
const mapMark = "\n//# sourceMappingURL=data:application/json;base64,";

export type FrameResolver = (frame: Runtime.CallFrame) => ProfileFrame;

/** The resolver reads each source map once. `ownRoot` is the URL of the folder that Fanfold is installed in. */
export async function frameResolver(ownRoot: string): Promise<FrameResolver> {
  const modules = await import("node:module");
  const maps = new Map<string, SourceMap | undefined>();
  const mapOf = (url: string): SourceMap | undefined => {
    if (maps.has(url)) return maps.get(url);
    const payload = url.startsWith("file:") ? inlineMapOf(url) : undefined;
    maps.set(url, payload && new modules.SourceMap(payload));
    return maps.get(url);
  };
  return (frame) => {
    const { name, url, line, column } = sourceOf(frame, mapOf(frame.url));
    return {
      name: name.slice(0, nameCharsMax) || "(anonymous)",
      url: url.slice(-urlCharsMax),
      line: Math.max(0, line + 1),
      column: Math.max(0, column + 1),
      origin: originOf(url, line, ownRoot),
    };
  };
}

function inlineMapOf(url: string): SourceMap["payload"] | undefined {
  try {
    const code = readFileSync(new URL(url));
    const at = code.lastIndexOf(mapMark);
    if (at < 0) return undefined;
    // Other comments may follow, such as the binding of a job of chains.
    const [encoded] = code.toString("latin1", at + mapMark.length).split("\n", 1);
    return JSON.parse(Buffer.from(encoded!, "base64").toString());
  } catch {
    // Without a readable source map, the profile shows positions in the generated file.
    return undefined;
  }
}

/** Maps a profile frame to the name and position in the original source. Lines and columns count from 0. */
function sourceOf(frame: Runtime.CallFrame, map: SourceMap | undefined): Omit<ProfileFrame, "origin"> {
  const { functionName: name, url, lineNumber: line, columnNumber: column } = frame;
  const entryAt = (at: number): Partial<SourceMapping & { name: string }> => map?.findEntry(line, at) ?? {};
  const { generatedLine, originalSource = url, originalLine = 0, originalColumn = 0 } = entryAt(column);
  if (generatedLine !== line) return { name, url, line, column };
  // Restore the original name if the bundler has added a number to avoid a collision. V8's position is that
  // of the parameter list, and the name is just before it.
  const named = entryAt(column - name.length);
  const isRenamed = named.name !== undefined && /^\d+$/.test(name.replace(named.name, ""));
  return {
    name: isRenamed ? (named.name ?? name) : name,
    url: originalSource,
    line: originalLine,
    column: originalColumn,
  };
}

function originOf(url: string, line: number, ownRoot: string): ProfileFrame["origin"] {
  // Fanfold generates the code of operators, and its kernels are WebAssembly.
  if (url === "") return line < 0 ? "runtime" : "fanfold";
  if (url.startsWith("node:")) return "runtime";
  const isOwn =
    /^(?:fanfold\/|wasm:)|\/node_modules\/fanfold\//.test(url) ||
    (url.startsWith(ownRoot) && /^(?:packages\/[a-z]+\/(?:src|dist)|dist)\//.test(url.slice(ownRoot.length)));
  if (isOwn) return "fanfold";
  return url.includes("/node_modules/") ? "package" : "user";
}
