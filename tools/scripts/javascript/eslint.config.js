// What ESLint looks for. Undefined names are left to the type check (types.js), which knows what a
// browser, Node and the other scripts of a page have.
import js from "@eslint/js";

export default [
  {
    files: ["**/*"],
    linterOptions: { reportUnusedDisableDirectives: "error" },
    rules: {
      ...js.configs.recommended.rules,
      "no-undef": "off",
      // The scripts of a page share what stands at their top level.
      "no-unused-vars": ["error", { vars: "local" }],
      "no-var": "error",
      "prefer-const": "error",
      eqeqeq: "error",
    },
  },
];
