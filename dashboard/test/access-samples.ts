// Contains the tokens and the audit log of the mock agent.
import type { AuditEntry, Token } from "../src/api/types.ts";
import { ago } from "./samples.ts";

const DAY = 86_400;

export const TOKENS: Token[] = [
  { name: "ann", role: "operator", created_at: ago(30 * DAY), created_by: "root@db1", expires_at: ago(-60 * DAY) },
  { name: "deploy", role: "admin", created_at: ago(91 * DAY), created_by: "root@db1", expires_at: ago(DAY) },
  { name: "prometheus", role: "viewer", created_at: ago(200 * DAY), created_by: "root@db2" },
];

export function auditEntry(secondsAgo: number, fields: Partial<AuditEntry> = {}): AuditEntry {
  return {
    id: String(secondsAgo),
    time: ago(secondsAgo),
    category: "change",
    actor: "ann",
    verified_by: "token",
    claimed_name: "",
    source: "192.0.2.50",
    member: "db1",
    action: "POST /switchover",
    details: "candidate=db2",
    result: "succeeded",
    count: 1,
    ...fields,
  };
}

export const UNAUTHENTICATED: Partial<AuditEntry> = {
  category: "unauthenticated",
  actor: "anonymous",
  verified_by: "none",
  action: "GET /v1/logs",
  details: "The token is unknown to this cluster, or was revoked.",
  result: "refused: 401 Unauthorized",
};

export const AUDIT_LOG: AuditEntry[] = [
  auditEntry(7200),
  auditEntry(3600, {
    category: "password",
    actor: "root@db1",
    verified_by: "local user",
    source: "local",
    action: "tamada rotate show",
    details: "api",
  }),
  auditEntry(900, {
    category: "refused",
    action: "PUT /config",
    details: "This request requires the role admin, but the token ann has the role operator.",
    result: "refused: 403 Forbidden",
  }),
  auditEntry(60, { ...UNAUTHENTICATED, claimed_name: "deploy", count: 12 }),
];
