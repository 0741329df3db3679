// Starts a demo cluster and uses its dashboard as an operator would: npm run browse [-- MINUTES]
// With MINUTES, the test ends by keeping ten tabs open for that time and measuring memory use.
// Screenshots go to target/. DashboardTest can copy those in target/manual/ to the manual.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import type { Page } from "playwright-core";
import {
  captureForManual,
  card,
  choose,
  confirm,
  DESKTOP,
  HOSTILE,
  launchChromium,
  look,
  openTab,
  PHONE,
  press,
  see,
  watchForErrors,
} from "./pages.ts";

const HEALTHY = /node. is the leader\. Failover candidates: node., node.\.$/;
const run = (program: string, ...words: string[]) => execFileSync(program, words, { encoding: "utf8" }).trim();

const browser = await launchChromium();
const context = await browser.newContext({ viewport: DESKTOP });
context.setDefaultTimeout(60_000);
const demo = spawn("../tamada", ["demo", "--pooling", "--clusters", "--revive-after", "20s"], {
  stdio: ["ignore", "pipe", "inherit"],
});
const ended = once(demo, "exit");
let printed = "";
demo.stdout.on("data", (text) => {
  printed += text;
});

async function awaitOutput(pattern: RegExp): Promise<string> {
  while (!pattern.test(printed)) {
    assert.equal(demo.exitCode, null, printed);
    await Promise.race([once(demo.stdout, "data"), ended]);
  }
  return pattern.exec(printed)?.[1] ?? "";
}

const row = (page: Page, name: string) => page.getByRole("listitem", { name, exact: true });

/** The layers are filled by background polls, so each of them is awaited. */
async function awaitHealthyCluster(page: Page) {
  await see(page, HEALTHY);
  await card(page, "Routing").getByText("routes to the primary").waitFor();
  for (const [layer, count] of [
    ["Database", 3],
    ["Pooling", 6],
    ["Consensus", 1],
  ] as const) {
    await card(page, layer)
      .getByRole("img", { name: "good" })
      .nth(count - 1)
      .waitFor();
  }
}

async function seeEvent(page: Page, filter: string, details: string | RegExp) {
  await openTab(page, "Overview");
  await page.getByRole("link", { name: "All events" }).click();
  await page.getByLabel("Filter events").fill(filter);
  await page.locator(".events li", { hasText: details }).first().locator("summary").click();
  await see(page, details);
  await openTab(page, "Overview");
}

/** @returns the new leader, which is not the node that serves the page. */
async function switchOver(page: Page, password: string): Promise<string> {
  await see(page, HEALTHY);
  const next = (await page.getByText("node1 is the leader. Failover candidates").count()) ? "node2" : "node1";
  await choose(page, `Actions: ${next}`, "Make leader…");
  assert.ok(await page.getByRole("button", { name: "Switch over" }).isDisabled(), "a viewer may switch over");
  await see(page, "You are not logged in.");
  await see(page, "Clients of the poolers stay connected");
  await look(page, "logged-out");
  await page.getByLabel("User").fill("tamada");
  await page.getByLabel("Password").fill("wrong");
  await press(page, "Continue");
  await page.getByRole("dialog").getByRole("alert").waitFor();
  await page.getByLabel("Password").fill(password);
  await press(page, "Continue");
  await see(page, "You are logged in.");
  await look(page, "switchover");
  const announced = see(page, /Switchover in progress/);
  await confirm(page, "Switch over", "Successfully switched over");
  await announced;
  assert.match(await page.locator(".events time").first().innerText(), /\d{4}/, "an event has no date");
  await seeEvent(page, "switchover", /switchover .* by tamada on the dashboard/);
  await see(page, HEALTHY);
  return next;
}

async function configure(page: Page, standby: string) {
  await openTab(page, "Settings");
  await page.getByRole("link", { name: "PostgreSQL parameters" }).click();
  await page.getByLabel("max_connections").fill("60");
  await press(page, "Review the changes");
  await page.locator(".changes").getByText("requires a restart").waitFor();
  await look(page, "configuration");
  await confirm(page, "Apply", "Done.");
  await see(page, "takes effect only after a restart");

  await page.getByRole("link", { name: "JSON" }).click();
  const editor = page.getByLabel("Configuration, as JSON");
  await editor.fill((await editor.inputValue()).replace('"parameters": {', '"parameters": { "work_mem": "5MB",'));
  await press(page, "Review the changes");
  await confirm(page, "Apply", "Done.");
  await page.getByRole("link", { name: "History" }).click();
  await page.locator(".changes li", { hasText: /max_connections.*50.*60/ }).waitFor();
  await seeEvent(page, "max_connections", "max_connections from 50 to 60");
  await row(page, standby).getByText("max_connections 50 → 60").waitFor();
}

async function inspect(page: Page, standby: string) {
  await choose(page, `Actions: ${standby}`, "Show logs");
  await page.getByLabel("Filter the log").fill("READY");
  await see(page, "database system is ready");
  await page.getByLabel("Log", { exact: true }).selectOption("agent");
  await page.getByLabel("Filter the log").fill("following");
  await see(page, "following the leader");
  await look(page, "logs");
  await page.getByRole("link", { name: "Running" }).click();
  await see(page, /No query is running on|pid \d+/);
  await page.getByRole("link", { name: "Heaviest" }).click();
  await see(page, /pg_stat_statements|Share of time/);
  await openTab(page, "Metrics");
  await see(page, /Commits and rollbacks [\d.,]+$/);
  await see(page, /Limit 50$/);
  await look(page, "metrics");
  await openTab(page, "Overview");
}

async function operate(page: Page, standby: string) {
  await choose(page, `Actions: ${standby}`, "Restart…");
  await confirm(page, "Restart", "restarted successfully");
  await choose(page, `Actions: ${standby}`, "Reload…");
  await confirm(page, "Reload", "reload scheduled");
  await choose(page, "Manage the cluster", "Pause");
  await page.getByLabel("Reason").fill("new kernel");
  await confirm(page, "Pause", "Done.");
  await see(page, /Paused until .*new kernel/);
  await choose(page, "Manage the cluster", "Resume");
  await confirm(page, "Resume", "Done.");
  await see(page, "Failover candidates:");
  await choose(page, `Actions: ${standby}`, "Reinitialize…");
  await page.getByLabel("Type the cluster's name").fill("demo");
  await confirm(page, "Reinitialize", "reinitialize started");
}

async function readAuditLog(page: Page) {
  await page.emulateMedia({ colorScheme: "light" });
  await openTab(page, "Access");
  await see(page, "This cluster has no tokens.");
  await page.getByRole("link", { name: "Audit log" }).click();
  await page
    .getByRole("row", { name: /switchover.*tamada \(shared password\)/ })
    .first()
    .waitFor();
  await look(page, "audit");
  await captureForManual(page, "dashboard-audit");
  await openTab(page, "Overview");
}

async function killLeader(page: Page, leader: string) {
  run("sh", `${await awaitOutput(/files +(.*): node1/)}/kill`, leader);
  const killed = performance.now();
  await page.waitForFunction(
    (name) => document.querySelector(`li[aria-label=${name}]`)?.textContent?.includes("no answer"),
    leader,
  );
  const ms = Math.round(performance.now() - killed);
  console.log(`the row of a killed node changed after ${ms} ms`);
  assert.ok(ms < 2000);
  await see(page, /Failover in progress: .* node. or node. takes over/);
  await captureForManual(page, "dashboard-failover");
  await row(page, `Pooler on ${leader}`).getByText("read-write is not responding").waitFor();
  await card(page, "Last failover").getByText("Promotion").waitFor();
}

async function lookAtHostileName(page: Page) {
  const etcd = `--endpoints=${await awaitOutput(/etcd +(\S+), keys/)}`;
  const key = `/service/demo/members/${HOSTILE}`;
  run("etcdctl", etcd, "put", key, '{"state": "stopped", "role": "replica"}');
  await row(page, HOSTILE).getByText(HOSTILE).waitFor();
  assert.equal(await page.locator("img").count(), 0);
  await page.setViewportSize(PHONE);
  await look(page, "phone");
  run("etcdctl", etcd, "del", key);
}

async function keepTenTabsOpen(page: Page, minutes: number) {
  while (context.pages().length < 10) await (await context.newPage()).goto(page.url());
  const tools = await context.newCDPSession(page);
  const agent = run("pgrep", "--parent", String(demo.pid), "--full", "node3.yml");
  for (let sixth = 1; sixth <= 6; sixth++) {
    await setTimeout(minutes * 10_000);
    await tools.send("HeapProfiler.collectGarbage");
    const { usedSize } = await tools.send("Runtime.getHeapUsage");
    const own = /Pss_Anon: +(\d+)/.exec(readFileSync(`/proc/${agent}/smaps_rollup`, "utf8"))?.[1];
    console.log(`after ${(sixth * minutes) / 6} min: page ${usedSize >> 10} KiB, agent ${own} KiB`);
  }
}

try {
  const address = await awaitOutput(/^Dashboard: (\S+)\n/);
  await awaitOutput(/Ready after/);
  const wrong = watchForErrors(context, address);
  const page = await context.newPage();
  await page.goto(address);
  await awaitHealthyCluster(page);
  await page.getByRole("link", { name: /^Transactions per second \d/ }).waitFor();
  await captureForManual(page, "dashboard");

  await openTab(page, "Backups");
  await see(page, "This cluster has no backup repository.");
  await page.goBack();

  const leader = await switchOver(page, await awaitOutput(/with the password (\w+)/));
  await row(page, "Pooler on node3").getByText(`read-write → ${leader},`).waitFor();
  await killLeader(page, leader);
  await look(page, "light");
  await page.emulateMedia({ colorScheme: "dark" });
  await look(page, "dark");
  await see(page, `${leader} is healthy again`);
  await configure(page, leader);
  await inspect(page, leader);
  await operate(page, leader);
  await readAuditLog(page);

  await page.reload();
  await page.getByRole("button", { name: "Log in" }).waitFor();
  const second = await context.newPage();
  await second.goto(address);
  await see(second, "Last failover");
  await lookAtHostileName(second);
  if (process.argv[2]) await keepTenTabsOpen(page, Number(process.argv[2]));
  assert.deepEqual(wrong, []);
  console.log("the dashboard works");
} finally {
  demo.kill("SIGTERM");
  await Promise.all([browser.close(), ended]);
}
