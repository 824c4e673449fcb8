/** The version of Samsa. `npm run generate` copies it from the root's package.json. */
export const samsaVersion: string = "0.14.0";
