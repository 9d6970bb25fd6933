/** Keeps the positions of the inputs of `newRows()` during one run. Only the inputs themselves know what a position means. */
import { FanfoldError, type Load } from "@fanfold/job";
import type { LoadStep } from "./load-step.js";
import type { Positions } from "./loaded-files.js";

/** The positions between which a run reads. An input finds its own by its key. */
export interface Interval {
  readonly since: Positions;
  /** Set if outputs catch up. Otherwise each input reads up to its present end. */
  readonly until?: Positions | undefined;
}

/** The report of one input on its part of a run. */
export interface Move extends Pick<NonNullable<Load["rows"]>, "found" | "waiting"> {
  readonly key: string;
  /** Absent if the input has no position yet. */
  readonly position?: string | undefined;
}

export interface Cursor extends Interval {
  /** An input calls this when it has listed its splits. If it is listed again, the new move replaces the earlier one. */
  move(move: Move): void;
}

export class PositionLoad {
  readonly #step: LoadStep;
  readonly #interval: Interval;
  readonly #moves = new Map<Cursor, Move>();

  private constructor(step: LoadStep, interval: Interval) {
    this.#step = step;
    this.#interval = interval;
  }

  static async open(step: LoadStep): Promise<PositionLoad> {
    const { lists, from, ahead } = step;
    const until = step.isCatchingUp ? ((await lists.positionsOf(ahead[0]!)) ?? {}) : undefined;
    return new PositionLoad(step, { since: (await lists.positionsOf(from)) ?? {}, until });
  }

  /** Returns the cursor for one input. */
  cursor(): Cursor {
    const cursor: Cursor = { ...this.#interval, move: (move) => void this.#moves.set(cursor, move) };
    return cursor;
  }

  /**
   * Returns the positions after the run. They include those of inputs that the job no longer has, which may come back.
   *
   * @throws `USAGE` if two inputs have one key, `INPUT_NOT_FOUND` if an input is gone whose rows some outputs lack
   */
  end(): { readonly positions: Positions | undefined; readonly hasMoved: boolean } {
    const [{ since, until = {} }, moves] = [this.#interval, [...this.#moves.values()]];
    const keys = moves.map(({ key }) => key);
    const twice = keys.find((key, index) => keys.indexOf(key) < index);
    if (twice !== undefined)
      throw new FanfoldError(
        "USAGE",
        `Two inputs of newRows() read ${nameOf(twice)}, which has only one position. Read it with one input, and use that twice in the plan.`,
      );
    const gone = Object.keys(until).find(
      (key) => key in since && since[key] !== until[key] && !keys.includes(key),
    );
    if (gone !== undefined)
      throw new FanfoldError(
        "INPUT_NOT_FOUND",
        `Rows of ${nameOf(gone)} are loaded into some outputs, but not yet into ${this.#step.behind}, and the job no longer has that input. Run the job once with it.`,
      );
    const moved = moves.filter(({ key, position }) => position !== undefined && position !== since[key]);
    const positions = { ...since, ...Object.fromEntries(moved.map(({ key, position }) => [key, position!])) };
    return {
      positions: Object.keys(positions).length > 0 ? positions : undefined,
      hasMoved: moved.length > 0,
    };
  }

  /** Returns an input of this run that has a position in these. */
  sharedWith(positions: Positions = {}): string | undefined {
    const key = [...this.#moves.values()].find((move) => Object.hasOwn(positions, move.key))?.key;
    return key && nameOf(key);
  }

  /** Adds up the counts of the inputs. A count is absent if one of them cannot tell. Undefined without any input. */
  get rows(): Pick<Move, "found" | "waiting"> | undefined {
    const moves = [...this.#moves.values()];
    const sumOf = (name: "found" | "waiting"): object =>
      moves.every((move) => move[name] !== undefined)
        ? { [name]: moves.reduce((sum, move) => sum + move[name]!, 0) }
        : {};
    return moves.length === 0 ? undefined : { ...sumOf("found"), ...sumOf("waiting") };
  }
}

/** A key is the kind of its input, a space and a name. */
function nameOf(key: string): string {
  return key.slice(key.indexOf(" ") + 1);
}
