import { vi } from "vitest";

/** Returns the result of `act`, and the warnings that it has printed, one per line. */
export async function withWarnings<T>(act: () => T | Promise<T>): Promise<{ result: T; warnings: string }> {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
  try {
    return { result: await act(), warnings: warn.mock.calls.join("\n") };
  } finally {
    warn.mockRestore();
  }
}
