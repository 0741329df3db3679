// Contains what the browser tests share.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import axe from "axe-core";
import { type BrowserContext, chromium, type Page } from "playwright-core";

export const HOSTILE = "<img src=x onerror=alert(1)>";
export const DESKTOP = { width: 1280, height: 900 };
export const PHONE = { width: 360, height: 740 };

export function launchChromium() {
  const executablePath = execFileSync("sh", ["-c", "command -v chromium"], { encoding: "utf8" }).trim();
  return chromium.launch({ executablePath, args: ["--disable-quic"] });
}

/** Collects uncaught exceptions, violations of the content security policy, and requests to other origins. */
export function watchForErrors(context: BrowserContext, url: string): string[] {
  const wrong: string[] = [];
  context.on(
    "request",
    (request) => new URL(request.url()).origin === new URL(url).origin || wrong.push(request.url()),
  );
  context.on("weberror", (error) => wrong.push(error.error().message));
  context.on("console", (line) => line.text().includes("Content Security Policy") && wrong.push(line.text()));
  return wrong;
}

export const see = (page: Page, text: string | RegExp) =>
  page.getByText(text).filter({ visible: true }).first().waitFor();
export const press = (page: Page, name: string) => page.getByRole("button", { name, exact: true }).last().click();
export const card = (page: Page, name: string) => page.getByRole("region", { name, exact: true });

export async function openTab(page: Page, name: string) {
  await page.getByRole("navigation", { name: "Tabs" }).getByRole("link", { name }).click();
  await page.getByRole("heading", { level: 1, name }).waitFor();
}

export async function choose(page: Page, menu: string, item: string | RegExp) {
  await press(page, menu);
  await page.getByRole("menuitem", { name: item }).first().click();
}

export async function logIn(page: Page, credentials?: { user: string; password: string }) {
  await press(page, "Log in");
  const dialog = page.getByRole("dialog");
  if (credentials) {
    await dialog.getByLabel("User").fill(credentials.user);
    await dialog.getByLabel("Password").fill(credentials.password);
  }
  await dialog.getByRole("button", { name: "Continue" }).click();
  await dialog.waitFor({ state: "detached" });
}

/** Submits the open dialog, waits for the answer, and closes the dialog. */
export async function confirm(page: Page, verb: string, answer: string) {
  await page.getByRole("dialog").getByRole("button", { name: verb, exact: true }).click();
  await page.getByRole("dialog").getByText(answer).first().waitFor();
  await page.keyboard.press("Escape");
  await page.locator("dialog").waitFor({ state: "detached" });
}

/** Saves the top of the page for the manual. */
export async function captureForManual(page: Page, name: string, height = DESKTOP.height) {
  await page.evaluate(() => scrollTo(0, 0));
  await page.screenshot({ path: `target/manual/${name}.png`, clip: { x: 0, y: 0, width: DESKTOP.width, height } });
}

/** Saves a screenshot, and checks the accessibility and the width of the page. */
export async function look(page: Page, name: string) {
  await page.evaluate(() => scrollTo(0, 0));
  await page.screenshot({ path: `target/${name}.png`, fullPage: (await page.locator("dialog").count()) === 0 });
  if (!(await page.evaluate("'axe' in window"))) await page.evaluate(axe.source);
  const { violations } = await page.evaluate<axe.AxeResults>("axe.run({ resultTypes: ['violations'] })");
  assert.deepEqual(
    violations.map(({ id, nodes }) => `${name}: ${id} ${nodes[0]?.html} ${nodes[0]?.failureSummary}`),
    [],
  );
  assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), `${name} scrolls sideways`);
}
