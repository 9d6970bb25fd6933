/**
 * Gives the events of `/v1/events` the type names that `fanfold events` prints. They keep their `kind` too, because
 * programs read it.
 */
import type { HistoryEvent } from "@fanfold/history";
import type { ClusterEventType } from "@fanfold/protocol";

const typesByKind: Readonly<Record<string, ClusterEventType>> = {
  reignBegan: "leaderChanged",
  submitted: "jobSubmitted",
  planned: "jobPlanned",
};

/**
 * Returns `jobCommitDecided` for the event that says a job's output is being published. The history uses the
 * kind `job committing` for both steps of a commit, but `fanfold events` lists only the second step.
 */
function stateType({ kind, text }: HistoryEvent): ClusterEventType | undefined {
  return kind === "job committing" && text.endsWith("published") ? "jobCommitDecided" : undefined;
}

/**
 * Adds the event's `type`. A kind without a special name is converted to camel case: `attempt failed` becomes
 * `attemptFailed`.
 */
export function withType(event: HistoryEvent): HistoryEvent & { readonly type: string } {
  const type =
    typesByKind[event.kind] ??
    stateType(event) ??
    event.kind.replace(/ (\w)/g, (_, letter: string) => letter.toUpperCase());
  return { ...event, type };
}
