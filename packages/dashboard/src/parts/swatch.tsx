/** The colour that stands for a step. */
import type { JSX } from "preact";
import { stepColor } from "../charts/step-colors.js";
import type { Step } from "./plan-steps.js";

export function Swatch({ step }: { readonly step: Step }): JSX.Element {
  return <i class="swatch" style={{ background: stepColor(step.id).fill }} aria-hidden="true" />;
}
