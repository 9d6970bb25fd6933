import { describe, expect, it } from "vitest";
import { checkedJobOptions, type JobOptions, jobOptions } from "../src/index.js";

describe("the options of a job", () => {
  it("are taken out of what a call was given, without those that are not set", () => {
    const given: object = { inputs: "x", out: "y", reducers: 3, backups: false, memoryBytes: undefined };
    expect(checkedJobOptions(given)).toEqual({ reducers: 3, backups: false });
  });

  it.each(Object.entries(jobOptions).filter(([, { kind }]) => !["resources", "dir", "codes"].includes(kind)))(
    "are held to what they may be: %s",
    (name, { kind, least = 1, most }) => {
      const check = (value: unknown): JobOptions => checkedJobOptions({ [name]: value });
      const good = kind === "switch" ? [true, false] : [least, most ?? 2 ** 53 - 1];
      for (const value of good) expect(check(value)).toEqual({ [name]: value });
      const bad =
        kind === "switch"
          ? ["no", 0, null]
          : [least - 1, (most ?? 2 ** 53 - 1) + 1, 1.5, Number.NaN, "3", null];
      for (const value of bad) expect(() => check(value)).toThrow(`${name} must be `);
    },
  );

  it("take the codes of warnings, and suggest one for a mistake", () => {
    const check = (ignoreWarnings: unknown) => checkedJobOptions({ ignoreWarnings });
    expect(check(["WAITING", "TYPE_LOST", "WAITING"])).toMatchObject({
      ignoreWarnings: expect.arrayContaining(["WAITING", "TYPE_LOST"]),
    });
    expect(() => check("WAITING")).toThrow("ignoreWarnings must be a list of codes");
    expect(() => check(["COLUMN_MISING"])).toThrow("Did you mean COLUMN_MISSING?");
    expect(() => check(["type-lost"])).toThrow("Did you mean TYPE_LOST?");
    expect(() => check(["constructor"])).toThrow("is not the code of a warning");
  });

  it("take a folder only as text", () => {
    expect(checkedJobOptions({ cacheDir: "c" })).toEqual({ cacheDir: "c" });
    for (const cacheDir of ["", 1]) expect(() => checkedJobOptions({ cacheDir })).toThrow("cacheDir must be");
  });

  it("take needs as amounts and labels", () => {
    const { needs } = checkedJobOptions({ needs: { gpu: 0.5, memory: "1.5G", zone: "eu", ssd: true } });
    expect(needs).toEqual({ gpu: 0.5, memory: 1_610_612_736, "zone=eu": 1, ssd: 1 });
    expect(checkedJobOptions({ needs })).toEqual({ needs });
    for (const bad of [
      "gpu",
      ["gpu"],
      { gpu: 0 },
      { gpu: "-1" },
      { gpu: false },
      { memory: "much" },
      { "a b": 1 },
    ])
      expect(() => checkedJobOptions({ needs: bad })).toThrow(/needs must be|is not a resource/);
  });

  it("are refused in words that say what would be right", () => {
    expect(() => checkedJobOptions({ memoryBytes: 5 })).toThrow(
      "memoryBytes must be a whole number from 8388608 (8M), not 5.",
    );
    expect(() => checkedJobOptions({ shuffleReplicas: 3 })).toThrow(
      "shuffleReplicas must be a whole number from 1 to 2, not 3.",
    );
  });
});
