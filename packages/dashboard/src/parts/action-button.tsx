/** A button that asks the cluster to change something, and shows the error if that is refused. */
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { useRef } from "preact/hooks";
import { RequestError } from "../live/session.js";

/** A second press within this time belongs to the first. It is the usual limit of a double click. */
const doublePressMs = 500;

interface ActionButtonProps {
  readonly name: string;
  /** For actions that cannot be undone: the label after the first press. The second press then acts. */
  readonly confirm?: string;
  readonly isDisabled?: boolean;
  /** `yes` is set once the user has read a refusal, and wants the action anyway. */
  act(yes: boolean): Promise<unknown>;
}

export function ActionButton({ name, confirm, isDisabled, act }: ActionButtonProps): JSX.Element {
  const isAsking = useSignal(false);
  const isBusy = useSignal(false);
  const error = useSignal<Error | undefined>(undefined);
  // A press may turn the button into its opposite, as from Pause to Resume, before the second one arrives.
  const pressedMs = useRef(Number.NEGATIVE_INFINITY);
  const run = (yes: boolean): void => {
    isBusy.value = true;
    error.value = undefined;
    act(yes)
      .catch((thrown: unknown) => {
        error.value = thrown instanceof Error ? thrown : new Error(String(thrown));
      })
      .finally(() => {
        isBusy.value = false;
      });
  };
  const press = (event: MouseEvent): void => {
    // A double click does not count as a confirmation either.
    if (event.detail > 1 || event.timeStamp - pressedMs.current < doublePressMs) return;
    isAsking.value = confirm !== undefined && !isAsking.value;
    if (isAsking.value) return;
    pressedMs.current = event.timeStamp;
    run(false);
  };
  const isConfirmable = error.value instanceof RequestError && error.value.isConfirmable;
  return (
    <>
      <button
        type="button"
        class={isAsking.value ? "danger" : undefined}
        disabled={isDisabled === true || isBusy.value}
        onClick={press}
        onBlur={() => {
          isAsking.value = false;
        }}
      >
        {isAsking.value ? confirm : name}
      </button>
      {error.value !== undefined && (
        <span class="bad" role="alert">
          {isConfirmable ? error.value.message.replace(/ To [^.]* add --yes\.$/, "") : error.value.message}
        </span>
      )}
      {isConfirmable && (
        <button type="button" class="danger" onClick={(event) => event.detail > 1 || run(true)}>
          {name} anyway
        </button>
      )}
    </>
  );
}
