/**
 * Each step has a colour of its own, the same in the plan, the tables and the task stream. Green, amber, red and grey
 * are left to states, and stripes mean "running".
 */

export interface StepColor {
  readonly fill: string;
  /** The colour of text on the fill. */
  readonly text: string;
}

/** Lightness, chroma and hue in OKLCH. Neighbours differ most, and all are visible in both themes. */
const palette: readonly (readonly [number, number, number])[] = [
  [0.56, 0.16, 258],
  [0.78, 0.11, 195],
  [0.54, 0.18, 305],
  [0.8, 0.1, 345],
  [0.52, 0.085, 210],
  [0.79, 0.1, 250],
  [0.55, 0.19, 345],
  [0.74, 0.14, 300],
  [0.5, 0.07, 55],
  [0.69, 0.14, 228],
  [0.46, 0.16, 280],
  [0.7, 0.2, 330],
];

export function stepColor(step: number): StepColor {
  // Further steps spread over the same hues by the golden ratio, so that no colour repeats.
  const [lightness, chroma, hue] = palette[step] ?? [
    [0.5, 0.84, 0.68][step % 3]!,
    0.09,
    190 + ((step * 0.618_034) % 1) * 160,
  ];
  return {
    fill: `oklch(${lightness} ${chroma} ${hue.toFixed(2)})`,
    text: lightness < 0.6 ? "#fff" : "#10151a",
  };
}
