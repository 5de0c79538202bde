// The table of all pages, for the router (pages.mjs) and the server (server/page_files.cc). The server parses
// the table as JSON, so it has no comments. This file is a module because older browsers cannot import a .json file.
//
// In a path, * is any part, ? is a part that may be missing, and ** is one or more parts.

/**
 * @typedef {object} Page
 * @property {string} path
 * @property {string} module in places/
 * @property {string} [tab] the address of the tab that is marked, if it is not the path's first part
 * @property {boolean} [isPlain] it does not need places.css
 */

/** @type {Page[]} */
// prettier-ignore
export const routes = [
  { "path": "/", "module": "wire", "isPlain": true },
  { "path": "/start", "module": "start", "tab": "/course" },
  { "path": "/course", "module": "course" },
  { "path": "/course/end", "module": "course_end" },
  { "path": "/labs", "module": "labs" },
  { "path": "/lab/**", "module": "lab", "tab": "/course" },
  { "path": "/drills", "module": "drills" },
  { "path": "/drill/?", "module": "drill", "tab": "/course" },
  { "path": "/notes/**", "module": "note", "tab": "/notes/README.md" },
  { "path": "/t", "module": "topics" },
  { "path": "/t/*/config", "module": "topic_config" },
  { "path": "/t/*/?/?", "module": "topic" },
  { "path": "/groups/?", "module": "groups" },
  { "path": "/experiments", "module": "experiments" },
  { "path": "/experiments/partitions", "module": "log_experiment", "tab": "/course" },
  { "path": "/experiments/retention", "module": "log_experiment", "tab": "/course" },
  { "path": "/experiments/delivery", "module": "log_experiment", "tab": "/course" },
  { "path": "/experiment", "module": "experiment", "tab": "/course" },
  { "path": "/quorum", "module": "quorum", "tab": "/course" },
  { "path": "/cluster", "module": "cluster" },
  { "path": "/runs", "module": "runs" },
  { "path": "/run/*", "module": "run", "tab": "/runs", "isPlain": true },
  { "path": "/diagnoses", "module": "diagnoses" },
  { "path": "/acls", "module": "acls" },
  { "path": "/schemas", "module": "schemas" },
  { "path": "/schemas/*/?", "module": "subject" }
];
