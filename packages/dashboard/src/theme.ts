/** The light or dark theme. It follows the system unless the user has chosen one. */
import { type ReadonlySignal, signal } from "@preact/signals";

export type Theme = "light" | "dark";

const storageKey = "fanfold-theme";
const dark = globalThis.matchMedia?.("(prefers-color-scheme: dark)");

function chosen(): Theme {
  const kept = readKept();
  if (kept === "light" || kept === "dark") return kept;
  return dark?.matches === true ? "dark" : "light";
}

/** Reads the stored choice. A saved report may be opened where storage is unavailable. */
function readKept(): string | null {
  try {
    return localStorage.getItem(storageKey);
  } catch {
    return null;
  }
}

const current = signal<Theme>(chosen());
export const theme: ReadonlySignal<Theme> = current;

dark?.addEventListener("change", () => {
  current.value = chosen();
});

export function toggleTheme(): void {
  current.value = current.peek() === "dark" ? "light" : "dark";
  try {
    localStorage.setItem(storageKey, current.peek());
  } catch {
    // Without storage, the choice lasts only while the page is open.
  }
}
