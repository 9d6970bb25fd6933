/** Watches the texts that a step orders. If they are numbers, times or dates, the order of texts may not be theirs. */
import type { Warning } from "@fanfold/job";
import { shown } from "./schema.js";
import type { ValueTrap } from "./value-traps.js";

/** Returns a number that is ordered as the text is meant. */
function rankOf(text: string): number | undefined {
  const [, number] = /^[$€£]? ?([-+]?(?:\d{1,3}(?:,\d{3})+|\d+)(?:\.\d+)?) ?[%€]?$/.exec(text) ?? [];
  if (number !== undefined) return Number(number.replaceAll(",", ""));
  const [, hours, minutes, seconds = 0, half] = /^(\d{1,3}):(\d\d)(?::(\d\d))? ?([AP]M)?$/i.exec(text) ?? [];
  const hour = half === undefined ? Number(hours) : (Number(hours) % 12) + (/p/i.test(half) ? 12 : 0);
  if (hours !== undefined) return 3600 * hour + 60 * Number(minutes) + Number(seconds);
  const [, first, mark, second, year] = /^(\d\d?)([./])(\d\d?)\2(\d{4})$/.exec(text) ?? [];
  const [month, day] = mark === "." || Number(first) > 12 ? [second, first] : [first, second];
  return year === undefined ? undefined : 10_000 * Number(year) + 100 * Number(month) + Number(day);
}

type Ranked = readonly [text: string, rank: number];

export function orderTrap(field: string): ValueTrap {
  return {
    fields: [field],
    open() {
      let [least, most]: (Ranked | undefined)[] = [];
      let warning: Warning | undefined;
      return ([text]) => {
        if (typeof text !== "string") return text === undefined ? undefined : false;
        const rank = rankOf(text);
        if (rank === undefined) return /^(?:|[-?]|n\/?a|nan|null|none)$/i.test(text) ? undefined : false;
        const own: Ranked = [text, rank];
        const swapped = [least, most].find(
          (other) => other && other[1] !== rank && other[1] < rank !== other[0] < text,
        );
        if (least === undefined || rank < least[1]) least = own;
        if (most === undefined || rank > most[1]) most = own;
        if (swapped === undefined) return warning ?? true;
        const [low, high] = [swapped[0], text].sort().map(shown);
        warning ??= {
          code: "TEXT_AS_NUMBER",
          text: `orders the values of ${shown(field)} as texts, so ${high} is above ${low}. Convert them first, as with Number(), or declare the type of the field in its reader. The type "string" confirms this order.`,
        };
        return warning;
      };
    },
  };
}
