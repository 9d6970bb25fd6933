/** Gives the events of `/v1/events` the names that `fanfold events` prints. Their `kind` stays, because programs read it. */
import type { HistoryEvent } from "@fanfold/history";
import type { ClusterEventType } from "@fanfold/protocol";

const typesByKind: Readonly<Record<string, ClusterEventType>> = {
  reignBegan: "leaderChanged",
  submitted: "jobSubmitted",
  planned: "jobPlanned",
};

/** The history has one kind for both steps of a commit, and the command has an event only for the second. */
function stateType({ kind, text }: HistoryEvent): ClusterEventType | undefined {
  return kind === "job committing" && text.endsWith("published") ? "jobCommitDecided" : undefined;
}

/** Other kinds have that name already, or have it with a space: `attempt failed` is `attemptFailed`. */
export function withType(event: HistoryEvent): HistoryEvent & { readonly type: string } {
  const type =
    typesByKind[event.kind] ??
    stateType(event) ??
    event.kind.replace(/ (\w)/g, (_, letter: string) => letter.toUpperCase());
  return { ...event, type };
}
