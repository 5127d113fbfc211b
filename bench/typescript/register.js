import { resolveToTypeScript } from "../../tools/typescript-hooks.js";

/** After this import, modules of test/ can be imported as they are: the corpus is read by the same code as in the tests. */
resolveToTypeScript({ usesBuild: true });
