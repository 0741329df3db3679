// Starts a demo cluster and uses its dashboard as an operator would: npm run browse [-- MINUTES]
// With MINUTES, the test ends by keeping ten tabs open for that time and measuring memory use.
// Screenshots go to target/. DashboardTest can copy those in target/manual/ to the manual.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import type { Page } from "playwright-core";
import { HOSTILE, launchChromium, look, see } from "./pages";

const HEALTHY = /node. is the leader\. Failover candidates: node., node.\.$/;
const run = (program: string, ...words: string[]) => execFileSync(program, words, { encoding: "utf8" }).trim();

const browser = await launchChromium();
const context = await browser.newContext({ viewport: { width: 1280, height: 900 } });
context.setDefaultTimeout(60_000);
const demo = spawn("../tamada", ["demo", "--pooling", "--revive-after", "20s"], {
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
const press = (page: Page, name: string) => page.getByRole("button", { name, exact: true }).last().click();

/** Saves the top of the page, wherever the window is scrolled to. */
async function captureForManual(page: Page, name: string) {
  const clip = { x: 0, y: 0, width: 1280, height: 800 };
  await page.screenshot({ path: `target/manual/${name}.png`, fullPage: true, clip });
}

/** The cards are filled by background polls, so each of them is awaited. */
async function awaitHealthyCluster(page: Page) {
  await see(page, HEALTHY);
  await see(page, /HAProxy on .* routes writes to the primary/);
  for (const [card, count] of [
    ["Members", 3],
    ["Pooling", 6],
    ["etcd", 1],
  ] as const) {
    const marks = page.getByRole("region", { name: card, exact: true }).getByRole("img", { name: "good" });
    await marks.nth(count - 1).waitFor();
  }
}

async function confirm(page: Page, verb: string, answer: string) {
  await page.getByRole("dialog").getByRole("button", { name: verb, exact: true }).click();
  await page.getByRole("dialog").getByText(answer).waitFor();
  await page.keyboard.press("Escape");
  await page.locator("dialog").waitFor({ state: "detached" });
}

/** @returns the new leader, which is not the node that serves the page. */
async function switchOver(page: Page): Promise<string> {
  await see(page, HEALTHY);
  const next = (await page.getByText("node1 is the leader. Failover candidates").count()) ? "node2" : "node1";
  await page.getByRole("button", { name: `Make leader: ${next}` }).press("Enter");
  assert.ok(await page.getByRole("button", { name: "Switch over" }).isDisabled(), "a viewer may switch over");
  await see(page, "You are not logged in.");
  await see(page, "Clients of the poolers stay connected");
  await look(page, "logged-out");
  await press(page, "Continue");
  await see(page, "You are logged in.");
  await look(page, "switchover");
  const announced = see(page, /Switchover in progress/);
  await confirm(page, "Switch over", "Successfully switched over");
  await announced;
  assert.match(await page.locator(".events time").first().innerText(), /\d{4}/, "an event has no date");
  await see(page, /^switchover .* by an anonymous user on the dashboard/);
  await see(page, HEALTHY);
  return next;
}

async function operate(page: Page, standby: string) {
  await press(page, "Edit configuration");
  const editor = page.getByLabel("Configuration, as JSON");
  await editor.fill((await editor.inputValue()).replace('"max_connections": 50', '"max_connections": 60'));
  await look(page, "configuration");
  await confirm(page, "Apply", "Done.");
  await see(page, "max_connections from 50 to 60");
  await row(page, standby).getByText("max_connections 50 → 60").waitFor();
  await press(page, `Restart: ${standby}`);
  await confirm(page, "Restart", "restarted successfully");
  await press(page, `Reload: ${standby}`);
  await confirm(page, "Reload", "reload scheduled");
  await press(page, `Logs and queries: ${standby}`);
  await see(page, "database system is ready");
  await see(page, "following the leader");
  await look(page, "logs");
  await press(page, "Close");
  await press(page, "Pause");
  await page.getByLabel("Reason").fill("new kernel");
  await confirm(page, "Pause", "Done.");
  await see(page, /Paused until .*new kernel/);
  await press(page, "Resume");
  await confirm(page, "Resume", "Done.");
  await see(page, "Failover candidates:");
  await press(page, `Reinitialize: ${standby}`);
  await page.getByLabel("Type the cluster's name").fill("demo");
  await confirm(page, "Reinitialize", "reinitialize started");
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
  await see(page, `${leader} read-write is not responding`);
  await page.getByRole("region", { name: "Last failover" }).getByText("promote").waitFor();
}

async function lookAtHostileName(page: Page) {
  const etcd = `--endpoints=${await awaitOutput(/etcd +(\S+), keys/)}`;
  const key = `/service/demo/members/${HOSTILE}`;
  run("etcdctl", etcd, "put", key, '{"state": "stopped", "role": "replica"}');
  await row(page, HOSTILE).getByText(HOSTILE).waitFor();
  assert.equal(await page.locator("img").count(), 0);
  await page.setViewportSize({ width: 360, height: 740 });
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
  const wrong: string[] = [];
  context.on(
    "request",
    (request) => new URL(request.url()).origin === new URL(address).origin || wrong.push(request.url()),
  );
  context.on("weberror", (error) => wrong.push(error.error().message));
  context.on("console", (line) => line.text().includes("Content Security Policy") && wrong.push(line.text()));
  const page = await context.newPage();
  await page.goto(address);
  await awaitHealthyCluster(page);
  await captureForManual(page, "dashboard");

  await page.getByRole("link", { name: "Backups" }).click();
  await see(page, "This cluster has no backup repository.");
  await page.goBack();

  const leader = await switchOver(page);
  await see(page, `node3 read-write → ${leader};`);
  await killLeader(page, leader);
  await look(page, "light");
  await page.emulateMedia({ colorScheme: "dark" });
  await look(page, "dark");
  await see(page, `${leader} is healthy again`);
  await operate(page, leader);

  await page.reload();
  await see(page, "Not logged in");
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
