import { describe, expect, it } from "vitest";
import { DueTimes } from "../src/index.js";

function following(cron: string, from: string, count: number): string[] {
  const times = new DueTimes({ cron, timeZone: "Europe/Berlin" });
  let atMs = Date.parse(from);
  return Array.from({ length: count }, () => {
    atMs = times.first(atMs);
    return new Date(atMs).toISOString().slice(5, 16);
  });
}

describe("the due times of a schedule", () => {
  it("run right after the change on the day that lacks them", () => {
    expect(following("30 2 * * *", "2027-03-26T12:00Z", 3)).toEqual([
      "03-27T01:30",
      "03-28T01:00",
      "03-29T00:30",
    ]);
  });

  it("run once on the day that has them twice", () => {
    expect(following("30 2 * * *", "2027-10-29T12:00Z", 3)).toEqual([
      "10-30T00:30",
      "10-31T00:30",
      "11-01T01:30",
    ]);
  });

  it("follow both rules also with a list of hours", () => {
    expect(following("30 2,14 * * *", "2027-03-27T20:00Z", 2)).toEqual(["03-28T01:00", "03-28T12:30"]);
    expect(following("30 2,14 * * *", "2027-10-30T20:00Z", 2)).toEqual(["10-31T00:30", "10-31T13:30"]);
  });

  it("warn of the six fields of EventBridge, but not of those of Quartz", () => {
    const crons = ["0 12 * * ? *", "0 8 ? * 2 *", "0 0 12 * * ?", "0 0 8 ? * MON", "0 12 * * ?"];
    expect(crons.filter((cron) => new DueTimes({ cron, timeZone: "UTC" }).warning)).toEqual(
      crons.slice(0, 2),
    );
  });

  it.each(["30 2 * * *", "*/20 * * * *", "0 * * * *"])(
    "of %s lie ahead at every moment of both days",
    (cron) => {
      const times = new DueTimes({ cron, timeZone: "Europe/Berlin" });
      for (const day of ["2027-03-27T23:00Z", "2027-10-30T23:00Z"])
        for (let minutes = 0; minutes < 240; minutes += 7) {
          const nowMs = Date.parse(day) + minutes * 60_000;
          expect(times.next(nowMs)).toBeGreaterThan(nowMs);
        }
    },
  );

  it("leave only the latest after an outage of years", () => {
    const times = new DueTimes({ cron: "*/5 * * * *", timeZone: "UTC" });
    const latestMs = times.latest(Date.parse("2020-01-01T00:00Z"), Date.parse("2027-06-01T10:14:59Z"));
    expect(new Date(latestMs).toISOString()).toBe("2027-06-01T10:10:00.000Z");
  });

  it.each([
    ["61 * * * *", "UTC", "is not a cron expression"],
    ["* * *", "UTC", "is not a cron expression"],
    ["2030-01-01T00:00:00", "UTC", "is not a cron expression"],
    ["0 0 30 2 *", "UTC", "is never due"],
    ["* * * * *", "Mars/Olympus", "is not a time zone"],
  ])("refuse %s in %s", (cron, timeZone, message) => {
    expect(() => new DueTimes({ cron, timeZone }).first(Date.now())).toThrow(message);
  });
});
