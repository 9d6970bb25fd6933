/** Version of the packages, which are published together. */
export const version = "0.11.0";
