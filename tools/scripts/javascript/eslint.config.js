// The rules of ESLint. The type check (types.js) finds undefined names, because it knows the globals
// of browsers, of Node.js and of a page's other scripts.
import js from "@eslint/js";

export default [
  {
    files: ["**/*"],
    linterOptions: { reportUnusedDisableDirectives: "error" },
    rules: {
      ...js.configs.recommended.rules,
      "no-undef": "off",
      // The scripts of a page share their top-level declarations.
      "no-unused-vars": ["error", { vars: "local" }],
      "no-var": "error",
      "prefer-const": "error",
      eqeqeq: "error",
    },
  },
];
