// Checks every tab against a mock agent: in both themes, on a phone, healthy and during a failover, and by keyboard.
// Run dashboard/build first, and then: npm run browse-tabs. Screenshots go to target/.
import assert from "node:assert/strict";
import type * as Api from "../src/api/types.ts";
import { AUDIT_LOG, auditEntry, TOKENS, UNAUTHENTICATED } from "./access-samples.ts";
import { type MockRequest, mockAgent } from "./agent.ts";
import { HEALTHY as BACKUPS, DAMAGED, UNCONFIGURED } from "./backup-samples.ts";
import {
  captureForManual,
  card,
  choose,
  confirm,
  DESKTOP,
  HOSTILE,
  launchChromium,
  logIn,
  look,
  openTab,
  PHONE,
  press,
  see,
  watchForErrors,
} from "./pages.ts";
import {
  ago,
  CLUSTER,
  costOf,
  EXPANSIONS,
  FAILING_OVER,
  HEALTH,
  HIGH_AVAILABILITY,
  IMPORT,
  LOG,
  OPERATION,
  PRIMARY_REGION,
  SHOP,
  SHOP_DETAILS,
  STANDBY_CLUSTER,
  STANDBY_REGION,
  TOPOLOGY,
} from "./samples.ts";

type Response = [number, object];

/** Each view, and a text that it shows when it has loaded. */
const VIEWS = {
  overview: "of 200 GiB",
  "overview/events": "The configuration has changed",
  metrics: "Commits and rollbacks",
  health: "no failures",
  queries: "blocked by 4711",
  "queries/heaviest": "60.0%",
  "queries/logs": "division by zero",
  databases: "shop_owner",
  backups: "the last test restore has succeeded",
  scale: "$45.00",
  settings: "Keeps the primary running",
  "settings/history": "by ann",
  access: "prometheus",
  "access/audit": "refused: 401 Unauthorized (12 times)",
};

const backups = {
  ...BACKUPS,
  backups: BACKUPS.backups.map((one) => (one.note === HOSTILE ? { ...one, note: "" } : one)),
};
const usual: Record<string, Response> = {
  "/v1/backups": [200, backups],
  "/v1/backups/second": [200, UNCONFIGURED],
  "/v1/access/tokens": [200, { tokens: TOKENS }],
  "/v1/audit": [200, { entries: AUDIT_LOG }],
};
let responses: Record<string, Response | ((request: MockRequest) => Response)> = {};
const agent = await mockAgent((request) => {
  const response = responses[request.path] ?? usual[request.path];
  return typeof response === "function" ? response(request) : response;
});
const browser = await launchChromium();
const context = await browser.newContext({ viewport: DESKTOP, timezoneId: "UTC" });
context.setDefaultTimeout(30_000);
const wrong = watchForErrors(context, agent.url);
const page = await context.newPage();
const visit = (view: string) => page.goto(`${agent.url}#${view}`);
const isFocused = (name: string) => page.locator(":focus").filter({ hasText: name }).waitFor();
const takeChanges = () => agent.changes.splice(0);

async function lookInAllModes(name: string) {
  await page.emulateMedia({ colorScheme: "dark" });
  await look(page, `${name}-dark`);
  await page.emulateMedia({ colorScheme: "light" });
  await page.setViewportSize(PHONE);
  await look(page, `${name}-phone`);
  await page.setViewportSize(DESKTOP);
  await look(page, `${name}-light`);
}

async function checkAllViews() {
  for (const [view, text] of Object.entries(VIEWS)) {
    await visit(view);
    await see(page, text);
    await lookInAllModes(`tab-${view.replace("/", "-")}`);
    if (["metrics", "backups"].includes(view)) await captureForManual(page, `dashboard-${view}`);
  }
}

async function checkHealth() {
  const summary = "a sequence has used 93% of its column's range";
  const problem = { check: "sequences", grade: "FAIL", summary, remedy: "widen the column" } as const;
  const command = `psql -X postgresql://postgres@192.0.2.11:5432/shop -c 'ALTER TABLE "public"."orders" ALTER COLUMN "id" TYPE bigint'`;
  const ofLeader =
    (finding: Api.HealthFinding) =>
    ({ url }: MockRequest): Response => [
      200,
      url.endsWith("member=db1") ? { ...HEALTH, findings: [...HEALTH.findings, finding] } : HEALTH,
    ];
  const maintenance: Api.Maintenance = {
    members: [{ member: "db2", replaced_files: ["/usr/lib/postgresql/17/bin/postgres"], updating: false }],
    window: { day: "sunday", time: "03:00", time_zone: "UTC", open: false, start: ago(-600), end: ago(-720) },
  };
  responses = {
    "/v1/health": ofLeader(problem),
    "/v1/health/details": ofLeader({ ...problem, detail: HOSTILE, command }),
    "/v1/maintenance": [200, maintenance],
  };
  await visit("settings");
  await visit("overview");
  await see(page, "db1 needs attention: sequences.");
  await see(page, "db2 needs attention: replaced binaries.");
  await look(page, "overview-health");
  await page.getByRole("link", { name: "Show the remedies" }).first().click();
  await card(page, "db1").getByRole("listitem").first().getByText(HOSTILE).waitFor();
  await see(page, command);
  await see(page, "tamada restart --rolling --member db2");
  await see(page, "The next maintenance window");
  await lookInAllModes("health-problems");

  responses["/v1/health/details"] = [403, { detail: "The API has no password." }];
  await visit("settings");
  await visit("health");
  await see(page, "Log in with a password or a token");
  await see(page, summary);
}

async function checkRegions() {
  const region = card(page, "Region");
  const lost = { problem: `No member has responded. ${HOSTILE}`, streaming: false, contact_age_seconds: 300 };
  const stopped = { streaming: false };
  await visit("overview");
  for (const [name, status, text, command] of [
    ["primary", PRIMARY_REGION, "run this on a node of west", "cluster region switch"],
    ["standby-lost", { ...PRIMARY_REGION, ...lost }, "5 min ago", "cluster region remove"],
    ["primary-lost", { ...STANDBY_REGION, ...lost }, HOSTILE, "cluster region promote --dry-run"],
    ["stopped", { ...STANDBY_REGION, ...stopped }, "The replication has stopped.", "why"],
    [
      "promoted",
      { ...PRIMARY_REGION, ...stopped, other_role: "superseded" },
      "does not follow it yet",
      "cluster region follow",
    ],
    ["switching", { ...PRIMARY_REGION, role: "stepping_down" }, "for a switch to west", "operation list"],
    ["superseded", { ...STANDBY_REGION, ...stopped, role: "superseded" }, "east was promoted", "cluster region follow"],
  ] satisfies [string, Api.Region, string, string][]) {
    responses = {
      "/v1/region": [200, status],
      "/ui/overview": [200, status.role === "primary" ? CLUSTER : STANDBY_CLUSTER],
    };
    await region.getByText(text).waitFor();
    await region.getByText(`tamada ${command}`, { exact: true }).waitFor();
    assert.equal(await region.locator("button:not([title='Copy command']), img").count(), 0);
    await look(page, `region-${name}`);
  }
  await openTab(page, "Metrics");
  await see(page, "It may have commits that east lacks.");
  assert.equal(await page.title(), "⚠ main (west) · Metrics · Tamada");

  await visit("overview");
  responses["/v1/region"] = [503, { detail: "The member db1 is not responding." }];
  await region.getByText("The member db1 is not responding.").waitFor();
  assert.equal(await region.getByText(/streaming|Lag/).count(), 0);

  // An agent of an earlier release has neither endpoint.
  const missing: Response = [404, { detail: "There is no such endpoint." }];
  responses = { "/v1/region": missing, "/v1/backups/second": missing };
  await region.waitFor({ state: "detached" });
  const answered = page.waitForResponse("**/v1/backups/second");
  await visit("backups");
  await answered;
  await see(page, "tamada restore --in-place");
  assert.equal(await page.locator(".notice, .region, .segments").count(), 0);
}

async function checkReadOnlyRegion() {
  responses = {
    "/v1/region": [200, STANDBY_REGION],
    "/ui/overview": [200, STANDBY_CLUSTER],
    "/v1/backups": [200, { ...backups, archiver: undefined, proof: undefined }],
    "/v1/topology/plans": [200, { plans: [] }],
  };
  for (const [view, text] of [
    ["overview", "routes no writes, because this region is read-only"],
    ["databases", "shop_owner"],
    ["backups", "The region east is responsible for WAL archiving"],
    ["scale", "tamada node join-command"],
    ["settings", "which overwrites them here"],
  ] as const) {
    await visit(view);
    await see(page, "Region west: standby");
    await see(page, text);
    const problems = page.locator("main :is(.critical, .warning):not([aria-label='Recent events'] *)");
    assert.equal(await problems.count(), 0, `${view} reports a problem`);
    const refused = /^(Create a database|Actions: (shop|\d)|Back up now|Test a restore|Scale down)/;
    assert.equal(await page.getByRole("button", { name: refused }).count(), 0, `${view} offers a refused action`);
    assert.equal(await page.getByText(/--in-place|target_session_attrs|Current primary/).count(), 0);
    await (view === "overview" ? lookInAllModes("region-standby") : look(page, `region-standby-${view}`));
  }
  await visit("overview");
  await choose(page, "Actions: db2", "Make leader…");
  await see(page, "This region stays read-only");
  await press(page, "Close");
  responses = {};
  await card(page, "Region").waitFor({ state: "detached" });
}

async function checkSecondRepository() {
  const second = { ...DAMAGED, repository: "s3://far-away/postgres", backups: backups.backups };
  const label = second.backups.at(-1)?.label;
  responses = {
    "/v1/backups/second": [200, second],
    "/v1/operations": ({ method }) => [
      200,
      method === "GET" ? { operations: [{ ...OPERATION, kind: "second-backup-proof" }] } : OPERATION,
    ],
  };
  await visit("backups");
  await see(page, "Second repository: The last test restore has failed.");
  await look(page, "backups-first-of-two");
  const running = card(page, "Test restore (second repository)");
  assert.equal(await running.count(), 0);
  await page.getByRole("main").getByRole("link", { name: "Second repository" }).first().click();
  await running.waitFor();
  for (const text of [
    second.repository,
    "Not restorable",
    "tamada backup verify --second",
    "tamada restore --second --to-dir /var/tmp/rescue --read-only --at",
  ])
    await see(page, text);
  await lookInAllModes("backups-second");
  await press(page, "Back up now");
  await see(page, "tamada backup create --second");
  await confirm(page, "Back up", "Running");
  await press(page, "Test a restore");
  await confirm(page, "Start the test", "Running");
  await choose(page, `Actions: ${label}`, "Delete…");
  await see(page, `tamada backup delete --second ${label}`);
  await page.getByLabel("Type the cluster's name").fill("main");
  await confirm(page, "Delete", "Running");
  assert.deepEqual(takeChanges(), [
    ["POST /v1/operations", { kind: "second-backup", parameters: { full: false, keep: false, note: null } }],
    ["POST /v1/operations", { kind: "second-backup-proof", parameters: {} }],
    ["POST /v1/operations", { kind: "second-backup-delete", parameters: { label } }],
  ]);
  responses = {};
  await see(page, "Repository /mnt/backup");
}

async function checkTokens() {
  const tokens = [...TOKENS, { ...TOKENS[0], name: "bob", created_by: HOSTILE, token: "tmd_secret" }];
  responses = { "/v1/access/tokens": [200, { tokens }] };
  await visit("access");
  await see(page, HOSTILE);
  assert.equal(await page.locator("img").count(), 0);
  assert.doesNotMatch(await page.content(), /tmd_/);
  assert.match(await page.getByRole("row", { name: "expired" }).innerText(), /^deploy/);
  assert.match(await page.getByRole("row", { name: "never" }).innerText(), /^prometheus/);

  for (const [response, text] of [
    [[401, { detail: "The token was revoked." }], "The token was revoked."],
    [[404, { detail: "There is no such endpoint." }], "runs a release without tokens"],
    [[200, { tokens: [] }], "This cluster has no tokens."],
    [[200, { state: "running" }], "runs a release without tokens"],
  ] satisfies [Response, string][]) {
    responses = { "/v1/access/tokens": response };
    await press(page, "Refresh");
    await see(page, text);
    assert.equal(await page.getByRole("table").count(), 0);
  }
}

async function checkAuditLog() {
  const actions = () => page.locator("td.main code").allInnerTexts();
  await visit("access");
  await press(page, "Refresh");
  await page.getByRole("link", { name: "ann" }).click();
  await see(page, "candidate=db2");
  assert.deepEqual(await actions(), ["PUT /config", "POST /switchover"]);
  await page.getByLabel("Category").selectOption("password");
  await see(page, "No entry matches.");
  await page.getByLabel("Filter the audit log").fill("ROTATE");
  await see(page, "root@db1 (local user)");
  assert.deepEqual(await actions(), ["tamada rotate show"]);
  assert.equal(await page.locator(".notice").count(), 0);

  const texts = { actor: HOSTILE, claimed_name: HOSTILE, action: HOSTILE, result: HOSTILE, member: HOSTILE };
  const long = { claimed_name: "n".repeat(64), details: "d".repeat(240), source: "2001:db8:1:2:3:4:5:6" };
  responses = { "/v1/audit": [200, { entries: [auditEntry(2, texts), auditEntry(1, long)] }] };
  await visit("access/audit");
  await press(page, "Refresh");
  await see(page, `claimed: ${HOSTILE}`);
  assert.equal(await page.locator("img").count(), 0);
  await lookInAllModes("audit-long");

  // Refusals can displace all changes from the response, which must not look like a log without changes.
  const entries = Array.from({ length: 500 }, (_, index) => auditEntry(500 - index, UNAUTHENTICATED));
  responses = { "/v1/audit": ({ url }) => [200, { entries: url.endsWith("?limit=500") ? entries : [] }] };
  await visit("access/audit?category=change");
  await press(page, "Refresh");
  await see(page, "tamada access audit --category change --format jsonl");
  await see(page, "No entry matches.");
  await lookInAllModes("audit-cut-off");
}

async function checkAccessNeedsAnAdmin() {
  const requested: string[] = [];
  const second = await context.newPage();
  second.on("request", (request) => /\/v1\/(access|audit)/.test(request.url()) && requested.push(request.url()));
  await second.goto(`${agent.url}#access`);
  for (const [role, view] of [
    ["viewer", "access"],
    ["operator", "access/audit"],
  ]) {
    responses = { "/ui/login": [200, { name: "ann", role }] };
    await second.goto(`${agent.url}#${view}`);
    await see(second, "Log in to continue");
    await logIn(second);
    await see(second, `This requires the role admin, and you have the role ${role}.`);
    assert.equal(await second.getByRole("link", { name: "Access" }).count(), 0);
    await press(second, "Log out");
  }
  assert.deepEqual(requested, []);
  await second.close();
}

async function checkWitness() {
  const witnesses = [{ name: "db3", host: "192.0.2.13", site: "c", state: "unreachable" }];
  const members = CLUSTER.members.slice(0, 2).map((one) => ({ ...one, api_url: `https://${one.host}:8008/patroni` }));
  const cluster = { ...CLUSTER, members, witnesses };
  responses = { "/ui/overview": [200, cluster] };
  await visit("overview");
  await card(page, "Consensus").getByText("unreachable", { exact: true }).waitFor();

  responses = { "/ui/overview": [503, { error: "The feature is not running." }], "/cluster": [200, cluster] };
  const second = await context.newPage();
  await second.goto(agent.url);
  assert.equal(await second.getByRole("link", { name: "db2" }).getAttribute("href"), "https://192.0.2.12:8008/ui");
  responses["/cluster"] = [200, CLUSTER];
  await second.reload();
  await second
    .getByText("This agent cannot report the cluster's state: The feature is not running.", { exact: true })
    .waitFor();
  await second.close();
}

async function checkFailover() {
  const unavailable: Response = [503, { detail: "The member db1 is not responding." }];
  responses = { "/ui/overview": [200, FAILING_OVER], "/v1/queries/running": unavailable, "/v1/databases": unavailable };
  await visit("overview");
  await page.locator("[aria-current=step]", { hasText: "Election" }).waitFor();
  await lookInAllModes("failover-overview");
  await choose(page, "Actions: db2", "Make leader…");
  await see(page, "A failover is in progress. Wait until it has finished.");
  assert.ok(await page.getByRole("button", { name: "Switch over" }).isDisabled());
  for (const view of ["metrics", "health", "queries", "databases", "backups", "scale", "settings"]) {
    await visit(view);
    await page.getByText("Loading…").first().waitFor({ state: "detached" });
    await see(page, FAILING_OVER.sentence);
    await look(page, `failover-${view}`);
  }
}

async function checkKeyboardAndShell() {
  await visit("overview");
  await page.locator(".edges path").nth(7).waitFor({ state: "attached" });
  assert.equal(
    await page
      .getByText(/revision 912|E710/)
      .filter({ visible: true })
      .count(),
    0,
    "internals are visible",
  );
  await page.getByText("Internal details").press("Enter");
  await see(page, "revision 912");

  await page.getByRole("button", { name: "Actions: db2" }).press("Enter");
  await isFocused("Show queries");
  await page.keyboard.press("ArrowUp");
  await isFocused("Reinitialize");
  await look(page, "menu");
  await page.keyboard.press("Enter");
  await see(page, "All data on db2 is deleted");
  await look(page, "reinitialize");
  await page.keyboard.press("Escape");
  await page.locator("[aria-label='Actions: db2']:focus").waitFor();

  await press(page, "Switch cluster: main");
  assert.equal(
    await page.getByRole("menuitem", { name: "billing" }).getAttribute("href"),
    "https://192.0.2.11:20001/ui#overview",
  );
  await look(page, "switcher");
  await page.keyboard.press("Escape");
  await page.getByRole("menu").waitFor({ state: "detached" });
}

async function checkMetrics() {
  await visit("metrics");
  await card(page, "WAL rate").locator(".u-over").hover();
  assert.match(await page.getByRole("tooltip").innerText(), /2:22:30.*Written 1013.2 KiB\/s/s);
  const request = page.waitForRequest("**/v1/metrics/history?member=db2&minutes=60");
  await page.getByLabel("Member").selectOption("db2");
  await page.getByLabel("Period").selectOption("60");
  await request;
  assert.equal(new URL(page.url()).hash, "#metrics?member=db2&minutes=60");
}

async function checkQueries() {
  const steps = [{ description: "Load the library.", command: "tamada config edit -p shared_preload_libraries=x" }];
  responses = {
    "/v1/queries/heaviest": [200, { member: "db1", queries: [], setup: { reason: "It is not loaded.", steps } }],
    "/v1/logs": ({ url }) => [200, { ...LOG, entries: [{ level: "info", text: decodeURIComponent(url) }] }],
    "/v1/queries/running": [501, { detail: "The member runs an older release." }],
    "/ui/forward": [200, { server_log: ["an excerpt of the log"], agent_log: [] }],
  };
  await visit("queries/heaviest");
  await see(page, "shared_preload_libraries");
  await visit("queries/logs?member=db2");
  await page.getByLabel("Level").selectOption("error");
  await page.getByLabel("Filter the log").fill(HOSTILE);
  await see(page, `/v1/logs?member=db2&level=error&contains=${HOSTILE.replaceAll(" ", "+")}`);
  assert.equal(await page.locator("img").count(), 0);
  await page.getByRole("link", { name: "Running" }).click();
  await see(page, "an excerpt of the log");
}

async function checkImports() {
  const importing: Api.Database = { ...SHOP, name: "crm", owner: "crm_owner", state: "importing", applications: [] };
  const report = (...imports: Api.Import[]) => {
    responses["/v1/imports"] = [200, { imports }];
  };
  const crm = card(page, "Import of crm");
  const figures = async () => (await crm.locator("dl").innerText()).replace(/\s+/g, " ");
  responses = {
    "/v1/databases": [200, { databases: [importing, SHOP] }],
    "/v1/databases/crm": [200, { ...SHOP_DETAILS, database: importing }],
  };
  report(
    { ...IMPORT, problems: [HOSTILE] },
    { ...IMPORT, database: "blog", state: "failed", message: "The source has refused the login." },
    { ...IMPORT, database: "shop", state: "failed" },
    { ...IMPORT, database: "wiki", state: "cancelled" },
  );
  await visit("databases");
  await see(page, "It is being imported.");
  await see(page, "Source: legacy.example:5432/crm");
  assert.equal(
    await figures(),
    "Method logical State restoring Tables 12 of 40 Data 3 GiB of 12 GiB " +
      "Lag 48 MiB Retained WAL 64 MiB Remaining time about 9 min",
  );
  assert.equal(await crm.getByRole("progressbar").evaluate((bar: HTMLProgressElement) => bar.position), 0.25);
  assert.equal(await crm.getByRole("status").innerText(), HOSTILE);
  assert.deepEqual(await page.getByRole("alert").allInnerTexts(), [
    "The import of blog from legacy.example:5432/crm has failed. The source has refused the login.",
  ]);
  assert.equal(await page.getByText(/wiki|import finish/).count(), 0);
  assert.equal(await page.getByRole("row", { name: "crm" }).getByRole("button").count(), 0);
  await lookInAllModes("imports");

  await visit("databases/crm");
  await card(page, "Logins").waitFor();
  assert.equal(await page.getByRole("button", { name: "Actions: crm" }).or(card(page, "Connect")).count(), 0);

  report({ ...IMPORT, progress: { tables: 1, total_tables: 40, bytes: 1024, total_bytes: 0 } });
  await visit("databases");
  assert.match(await figures(), /Data 1 KiB Lag 48 MiB Retained WAL 64 MiB$/);
  assert.equal(await crm.getByRole("progressbar").count(), 0);

  report({ ...IMPORT, state: "in_step", progress: undefined, lag_bytes: 0 });
  await see(page, "tamada db import finish crm");
  assert.match(await figures(), /State in step Lag 0 B/);
  await look(page, "imports-in-step");

  responses["/v1/imports"] = [503, { detail: "The member db1 is not responding." }];
  await see(page, "The progress below is out of date.");
  responses["/v1/imports"] = [404, { detail: "There is no such endpoint." }];
  await crm.waitFor({ state: "detached" });
  assert.equal(await page.locator(".notice").count(), 0);

  responses["/v1/databases"] = [200, { databases: [{ ...importing, state: "ready" }] }];
  report({ ...IMPORT, state: "finished" });
  await page.getByRole("button", { name: "Connect to crm" }).waitFor();
  assert.equal(await crm.count(), 0);

  await openTab(page, "Metrics");
  await assert.rejects(page.waitForRequest("**/v1/imports", { timeout: 3000 }), "another tab polls the imports");
}

async function checkSettings() {
  const preview: Api.ConfigPreview = {
    changes: [{ key: "postgresql.parameters.max_connections", from: 100, to: 200, needs_restart: true }],
    errors: [],
    warnings: [],
  };
  responses = { "/v1/config/preview": [200, { ...preview, errors: ["ttl: found 'x', expected a number"] }] };
  await visit("settings");
  await page.getByLabel("slots").fill("{");
  await see(page, "The value of slots is not valid JSON.");
  await page.getByLabel("slots").fill("");
  await page.getByLabel("ttl").fill("x");
  await press(page, "Review the changes");
  await see(page, "ttl: found 'x'");
  assert.ok(await page.getByRole("button", { name: "Apply" }).isDisabled());
  await press(page, "Close");
  await press(page, "Discard");

  responses = { "/v1/config/preview": [200, preview] };
  await page.getByLabel("failsafe_mode").selectOption("");
  await page.getByLabel("synchronous_mode").selectOption("on");
  await page.getByRole("link", { name: "PostgreSQL parameters" }).click();
  await page.getByLabel("max_connections").fill("200");
  await page.getByLabel("Name of a parameter").fill("auto_explain.log_min_duration");
  await press(page, "Add the parameter");
  await page.getByLabel("auto_explain").fill("1s");
  await page.getByLabel("Search the settings").fill("HBA");
  await page.getByLabel("pg_hba").fill("local all all peer\nhostssl all all all scram-sha-256\n");
  await see(page, "5 changes have not been applied.");
  await look(page, "settings-edited");
  await press(page, "Review the changes");
  await see(page, "requires a restart");
  await look(page, "settings-review");
  await confirm(page, "Apply", "Done.");
  const postgresql = {
    parameters: { max_connections: 200, "auto_explain.log_min_duration": "1s" },
    pg_hba: ["local all all peer", "hostssl all all all scram-sha-256"],
  };
  assert.deepEqual(takeChanges(), [["PATCH /config", { failsafe_mode: null, synchronous_mode: true, postgresql }]]);
}

async function checkScale() {
  const single: Api.Topology = {
    ...TOPOLOGY,
    stage: 0,
    pooling: { enabled: false, type: "pgbouncer" },
    routing: {
      enabled: false,
      type: "haproxy",
      replicas: 0,
      nodes: [],
      rw_endpoints: [],
      ro_endpoints: [],
      load_balancing: "source",
    },
    replicas: { count: 0, lag_bytes: [0] },
    ha: { ...TOPOLOGY.ha, enabled: false, etcd_nodes: 1 },
    provisioner: false,
  };
  const plans = { monthly_cost: costOf(1), plans: EXPANSIONS };
  const refusal: Response = [400, { detail: "A maximum lag of 0 requires synchronous replication." }];
  responses = {
    "/v1/topology": [200, single],
    "/v1/topology/plans": [200, plans],
    "/v1/topology/plan": ({ body }) =>
      body?.maximum_lag_on_failover === 0 && !body.replication_mode ? refusal : [200, HIGH_AVAILABILITY],
    "/v1/topology/join-command": [200, { node: "db2", command: "tamada setup --join db1", expires_at: ago(-900) }],
  };
  await visit("scale");
  await see(page, "+$30.00");
  await lookInAllModes("scale-stage-0");
  await captureForManual(page, "dashboard-scale");
  await press(page, "Enable high availability…");
  await page.getByLabel("Maximum lag").selectOption({ label: "None (synchronous only)" });
  await see(page, "A maximum lag of 0 requires synchronous replication.");
  await page.getByLabel("Replication mode").selectOption({ label: "Synchronous, one standby" });
  await see(page, "The change is possible.");
  await see(page, "tamada expand ha --synchronous on --maximum-lag 0");
  await look(page, "scale-plan");
  responses["/v1/topology"] = ({ method }) => [
    200,
    { ...single, operation: OPERATION, awaited_node: method === "GET" ? "db2" : undefined },
  ];
  await press(page, "Enable high availability");
  await see(page, "1 of 3 steps");
  await lookInAllModes("scale-progress");
  await press(page, "Show the join command");
  await see(page, "tamada setup --join db1");
  await press(page, "Close");
  await press(page, "Cancel and roll back…");
  await press(page, "Cancel the operation");
  await see(page, "The operation continues if you close this dialog.");
  await press(page, "Close");
  const cancelled = { ...OPERATION, state: "cancelled", cancellable: false, result: "The change was rolled back." };
  responses["/v1/topology"] = [200, { ...single, operation: cancelled }];
  await see(page, /The last change was cancelled .* The change was rolled back\./);
  assert.deepEqual(takeChanges(), [
    ["POST /v1/topology", { change: "ha", maximum_lag_on_failover: 0, replication_mode: "on" }],
    [`POST /v1/operations/${OPERATION.id}/cancel`, {}],
  ]);
}

async function checkLinkBack() {
  for (const [referer, links] of [
    ["http://127.0.0.1:8008/", 1],
    ["http://elsewhere.example/", 0],
  ] as const) {
    const second = await context.newPage();
    await second.goto(agent.url, { referer });
    await press(second, "Switch cluster: main");
    await see(second, "Log in to list the clusters");
    assert.equal(await second.getByRole("menuitem", { name: "Back to the cluster" }).count(), links, referer);
    await second.close();
  }
}

async function checkThemeAndLogout() {
  await press(page, "Theme");
  await page.getByRole("menuitemradio", { name: "Dark" }).click();
  await openTab(page, "Queries");
  await page.reload();
  await see(page, "Queries and logs can contain data.");
  assert.equal(await page.evaluate(() => getComputedStyle(document.body).colorScheme), "dark");
  await look(page, "logged-out");
}

try {
  await page.goto(agent.url);
  await logIn(page);
  for (const check of [
    checkAllViews,
    checkKeyboardAndShell,
    checkMetrics,
    checkHealth,
    checkQueries,
    checkImports,
    checkSettings,
    checkScale,
    checkRegions,
    checkReadOnlyRegion,
    checkSecondRepository,
    checkTokens,
    checkAuditLog,
    checkAccessNeedsAnAdmin,
    checkWitness,
    checkFailover,
    checkLinkBack,
    checkThemeAndLogout,
  ]) {
    responses = {};
    await check();
  }
  assert.deepEqual(wrong, []);
  console.log("all tabs work");
} finally {
  await browser.close();
  agent.close();
}
