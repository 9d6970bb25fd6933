import { expect, test } from "vitest";
import type { DeltaColumn } from "../src/schema/delta-schema.js";
import { inUtc } from "../src/schema/partition-zones.js";
import { fileOf, LocalLog } from "./local-log.js";

const column = { name: "day", stored: "day", type: "timestamp", isPartition: true } as DeltaColumn;

test.each([
  ["in winter", "Europe/Berlin", "2026-01-15 00:30:00.000123", "2026-01-14T23:30:00.000123Z"],
  ["in summer", "Europe/Berlin", "2026-07-15T12:00:00", "2026-07-15T10:00:00Z"],
  ["that the clocks skip", "Europe/Berlin", "2026-03-29 02:30:00", "2026-03-29T01:30:00Z"],
  ["that they repeat", "Europe/Berlin", "2026-10-25 02:30:00", "2026-10-25T00:30:00Z"],
  ["at the end of a day", "Asia/Kolkata", "2026-01-15 24:00:00", "2026-01-15T18:30:00Z"],
  ["with a zone of its own", "Europe/Berlin", "2026-01-15T00:30:00Z", "2026-01-15T00:30:00Z"],
])("a partition's time %s is converted to UTC", async (_, timeZone, local, utc) => {
  const convert = inUtc(await new LocalLog().snapshot(), [column], { timeZone, warn: undefined });
  expect(convert(fileOf(`${local}/1`)).partitionValues).toEqual({ day: utc });
});
