/** A button that asks the cluster to change something, and shows the error if that is refused. */
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";

interface ActionButtonProps {
  readonly name: string;
  /** For actions that cannot be undone: the label after the first press. The second press then acts. */
  readonly confirm?: string;
  readonly isDisabled?: boolean;
  act(): Promise<unknown>;
}

export function ActionButton({ name, confirm, isDisabled, act }: ActionButtonProps): JSX.Element {
  const isAsking = useSignal(false);
  const isBusy = useSignal(false);
  const error = useSignal("");
  const press = (event: MouseEvent): void => {
    // A double click does not count as a confirmation.
    if (isAsking.value && event.detail > 1) return;
    if (confirm !== undefined && !isAsking.value) {
      isAsking.value = true;
      return;
    }
    isAsking.value = false;
    isBusy.value = true;
    error.value = "";
    act()
      .catch((thrown: unknown) => {
        error.value = thrown instanceof Error ? thrown.message : String(thrown);
      })
      .finally(() => {
        isBusy.value = false;
      });
  };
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
      {error.value !== "" && (
        <span class="bad" role="alert">
          {error.value}
        </span>
      )}
    </>
  );
}
