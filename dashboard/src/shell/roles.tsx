// Hides what the role of the user cannot do. The agent enforces the roles in any case.
import type { ComponentChildren } from "preact";
import type { Request, Role } from "../api/requests";
import type { Operation } from "../api/types";
import { useDashboard } from "./context";

const ROLES: Role[] = ["viewer", "operator", "admin"];

/** Before a login everything is offered, because each action asks for one. */
export function useMay(needed: Role): boolean {
  const role = useDashboard().login?.role ?? "admin";
  return ROLES.indexOf(role) >= ROLES.indexOf(needed);
}

export function Allowed({ to, children }: { to: Role; children: ComponentChildren }) {
  return useMay(to) ? children : null;
}

/** Returns the role that may start or cancel the operation. */
export function roleOfOperation({ kind, parameters }: Pick<Operation, "kind" | "parameters">): Role {
  const hasSettings = Object.keys(Object(parameters).settings ?? {}).length > 0;
  return /^(rolling-restart|(second-)?backup(-proof)?)$/.test(kind) && !hasSettings ? "operator" : "admin";
}

export function roleOfRequest({ path, body }: Request, operations: Operation[]): Role {
  const target = path === "/ui/forward" ? String(body?.path) : path;
  const operation = path === "/v1/operations" ? body : operations.find(({ id }) => path.endsWith(`/${id}/cancel`));
  if (operation) return roleOfOperation(operation as Operation);
  return /^\/(switchover|restart|reload)$/.test(target) ? "operator" : "admin";
}
