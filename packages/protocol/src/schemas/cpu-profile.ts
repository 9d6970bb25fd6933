/** A CPU profile on its way from an executor to the user. User code can write to that path, so it has a schema and limits. */
import type { ErrorReport } from "@fanfold/job";
import { createCodec, type MessageCodec } from "../frames/codec.js";
import * as s from "./schemas.js";

export const profileMsDefault = 5_000;
export const profileMsMin = 100;
export const profileMsMax = 60_000;
/** How much longer than its duration a profile may take: V8 walks the whole heap before the first sample. */
export const profileSlackMs = 10_000;
/**
 * The size limit of a profile. It exceeds the size of one with the most nodes, each with the longest name and
 * path.
 */
export const profileBytesMax: number = 16 * 1024 * 1024;

/** A function in the profile. */
export interface ProfileFrame {
  readonly name: string;
  /** A `file:` or `node:` URL; empty for native and generated code. */
  readonly url: string;
  /** Where the function begins in its source file, from 1; 0 if unknown. */
  readonly line: number;
  readonly column: number;
  readonly origin: "user" | "package" | "fanfold" | "runtime";
}

export interface CpuProfile {
  readonly frames: readonly ProfileFrame[];
  /** The call tree. The first node is the root, and every other comes after its parent. */
  readonly nodes: readonly { readonly parent: number; readonly frame: number }[];
  /** For each sample, the node that was running. */
  readonly samples: readonly number[];
  /** For each sample, the microseconds since the one before. */
  readonly deltasUs: readonly number[];
}

/** A worker's answer to the question `profile`. */
export type ProfileAnswer =
  | {
      readonly type: "profile";
      readonly profile: CpuProfile;
      /** The task that was running when the profile began. */
      readonly stage: number;
      readonly task: number;
    }
  | { readonly type: "error"; readonly error: ErrorReport };

const frame = s.record<ProfileFrame>({
  name: s.path,
  url: s.path,
  line: s.whole,
  column: s.whole,
  origin: s.oneOf(["user", "package", "fanfold", "runtime"]),
});

const profile = s.record<CpuProfile>({
  frames: s.list(frame),
  nodes: s.list(s.record<CpuProfile["nodes"][number]>({ parent: s.whole, frame: s.whole })),
  samples: s.list(s.whole),
  deltasUs: s.list(s.whole),
});

export const profileAnswerCodec: MessageCodec<ProfileAnswer, ProfileAnswer> = createCodec(
  s.variant<ProfileAnswer>("type", [
    s.record<Extract<ProfileAnswer, { type: "profile" }>>({
      type: s.literal("profile"),
      profile,
      stage: s.whole,
      task: s.whole,
    }),
    s.record<Extract<ProfileAnswer, { type: "error" }>>({ type: s.literal("error"), error: s.errorReport }),
  ]),
);

/** Returns whether the nodes form a tree, and all indexes are in range. */
export function isWellFormedProfile({ frames, nodes, samples, deltasUs }: CpuProfile): boolean {
  return (
    nodes.length > 0 &&
    nodes.every(({ parent, frame }, index) => frame < frames.length && parent < Math.max(1, index)) &&
    samples.length === deltasUs.length &&
    samples.every((node) => node < nodes.length)
  );
}
