import { expect, test } from "vitest";
import { type Kernel, returnKernel, takeKernel } from "../src/kernel/kernel.js";

const mebibyte = 1024 * 1024;

/** Uses some kernels at once, as a task does, and returns them to the pool. */
function task(count: number, use: (kernel: Kernel) => void): Kernel[] {
  const kernels = Array.from({ length: count }, () => takeKernel()!);
  kernels.forEach(use);
  kernels.forEach((kernel) => void returnKernel(kernel));
  return kernels;
}

test("small tasks share their kernels, however many each needs", () => {
  const used = Array.from({ length: 5 }, () => task(12, (kernel) => kernel.allocate(10 * mebibyte)));
  expect(new Set(used.flat()).size).toBe(12);
});

test("the pool does not keep many kernels that occupy much memory", () => {
  const bytes = 70 * mebibyte;
  const large = task(3, (kernel) => {
    const at = kernel.allocate(bytes);
    kernel.bytes.fill(1, at, at + bytes);
  });
  expect(task(12, () => undefined).filter((kernel) => large.includes(kernel)).length).toBeLessThan(3);
});

test.each([
  [70, true, false],
  [70, false, true],
  [10, true, true],
])("a kernel of %i MiB, filled: %s, is pooled: %s", (size, wasFilled, isPooled) => {
  const [kernel] = Array.from({ length: 13 }, () => takeKernel()!).slice(-1);
  kernel!.allocate(size * mebibyte);
  returnKernel(kernel!, wasFilled);
  expect(takeKernel() === kernel).toBe(isPooled);
});
