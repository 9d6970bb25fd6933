import { appendFileSync } from "node:fs";
import { defineJob, type Emit, type SinkTransaction, type TransactionalSink } from "fanfold";
import { type PostgresRow, postgres, postgresSink } from "fanfold/postgres";
import { isHeldAt, type Params, reach } from "../../harness/jobs/ledger.js";

/** The order whose reading can be held. */
const lateOrder = 2_900;

/** Tells of the moments before and after each step, at which it can be held. */
class HeldSink implements TransactionalSink<PostgresRow> {
  readonly #sink = postgresSink({ table: "totals" });

  async check(transaction: SinkTransaction): Promise<void> {
    await this.#sink.check?.(transaction);
  }

  async prepare(transaction: SinkTransaction, rows: Iterable<PostgresRow>): Promise<void> {
    await reach("before-prepare", transaction);
    await this.#sink.prepare(transaction, heldRows(rows, transaction));
    await reach("after-prepare", transaction);
  }

  async commit(transaction: SinkTransaction): Promise<void> {
    await reach("before-commit", transaction);
    await this.#sink.commit(transaction);
    await reach("after-commit", transaction);
  }

  async abort(transaction: SinkTransaction): Promise<void> {
    await this.#sink.abort(transaction);
    await reach("after-abort", transaction);
  }
}

/** Stops within COPY while the moment `copying` is held. A sink reads its rows without awaiting, so this blocks. */
function* heldRows(rows: Iterable<PostgresRow>, transaction: SinkTransaction): Generator<PostgresRow> {
  yield* rows;
  const { trace, hold } = transaction.params as Params;
  appendFileSync(trace, `copying ${process.ppid} ${process.pid}\n`);
  const never = new Int32Array(new SharedArrayBuffer(4));
  while (isHeldAt(hold, "copying")) Atomics.wait(never, 0, 0, 20);
}

export default defineJob({
  name: "order-totals",
  input: postgres({
    table: "orders",
    fields: { id: "int32", customer: "bigint", cents: "int32" },
    splits: 4,
  }),
  async map({ id, customer, cents }, emit: Emit<bigint, number>, context) {
    if (id === lateOrder) await reach("reading", context);
    emit(customer, cents);
  },
  reduce(customer, cents, _emit: Emit<never, never>, context) {
    let total = 0;
    for (const each of cents) total += each;
    context.output("totals").write({ customer, total });
  },
  sinks: { totals: new HeldSink() },
});
