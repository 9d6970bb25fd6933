export const phases: Record<"held" | "arriving" | "arrived" | "resumed", number>;
export function isChange(name: string): boolean;
export function interceptFiles(
  root: string,
  around: (name: string, paths: string[], perform: () => unknown) => unknown,
): () => void;
