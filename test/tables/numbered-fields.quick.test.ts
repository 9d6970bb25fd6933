import { count, from, sum } from "fanfold";
import { afterEach, expect, it, vi } from "vitest";

afterEach(() => void vi.unstubAllEnvs());

it.each(["", "generated-code"])(
  "a renamed field whose name was a number has one place, with FANFOLD_OFF=%s",
  async (off) => {
    vi.stubEnv("FANFOLD_OFF", off);
    const visits = from([{ town: "Ulm", minutes: 2 }]).select("town", "minutes");
    const years = visits.groupBy("town", { visits: count(), 1999: sum("minutes") });
    const orders = [
      [years, "town,first,visits"],
      [years.filter((row) => row.visits > 0).drop("visits"), "town,first"],
      [years.select("visits", "town", "1999"), "visits,town,first"],
      [visits.withFields({ 1999: () => 1 }), "town,minutes,first"],
      [visits.joinOn(years, "town"), "town,minutes,first,visits"],
      // An object lists such a field first, and a sort passes on objects.
      [years.orderBy("visits"), "first,town,visits"],
    ] as const;
    for (const [rows, order] of orders) {
      const [row] = await (rows as typeof years).rename({ 1999: "first" } as never).toArray();
      expect(Object.keys(row!).join()).toBe(order);
    }
  },
);
