import { existsSync } from "node:fs";
import { expect } from "vitest";

/** A file system in memory, if there is one. Tests publish hundreds of times, and each sync takes milliseconds on a disk. */
export const fastDisk =
  process.env["FANFOLD_TEST_FAST_DISK"] ?? (existsSync("/dev/shm") ? "/dev/shm" : undefined);

/** For fixtures that slow tests use too. Those keep a real disk, for its size and its timing. */
export const fixtureDisk = expect.getState().testPath?.includes("/test/slow/") ? undefined : fastDisk;
