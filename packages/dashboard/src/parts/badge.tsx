/** Shows a state as a coloured word. The word is enough without the colour. */
import type { JSX } from "preact";

const tones: Readonly<Record<string, string>> = {
  pending: "idle",
  running: "busy",
  paused: "warn",
  committing: "busy",
  succeeded: "good",
  won: "good",
  failed: "bad",
  exited: "bad",
  fetchFailed: "warn",
  lost: "warn",
  refused: "idle",
  stopped: "idle",
  cancelled: "idle",
  leader: "good",
  follower: "idle",
  rejoining: "warn",
  halted: "bad",
  unknown: "idle",
  unreachable: "bad",
  active: "good",
  draining: "warn",
  quarantined: "bad",
  revoked: "bad",
  left: "idle",
  info: "idle",
  debug: "idle",
  warn: "warn",
  warned: "warn",
  error: "bad",
};

/** Display labels for states whose internal name is unclear. */
const labels: Readonly<Record<string, string>> = {
  won: "succeeded",
  refused: "not needed",
  exited: "crashed",
  fetchFailed: "fetch failed",
};

export function stateText(state: string): string {
  return labels[state] ?? state;
}

export function Badge({ state, label }: { readonly state: string; readonly label?: string }): JSX.Element {
  return <span class={`badge ${tones[state] ?? "idle"}`}>{label ?? stateText(state)}</span>;
}
