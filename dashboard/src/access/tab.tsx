// Shows the Access tab: the access tokens and the audit log. Only an admin may read them.
import { Private } from "../shell/login";
import { link, type Route } from "../shell/route";
import { Page, Views } from "../ui/parts";
import { AuditLog } from "./audit";
import { Tokens } from "./tokens";

const VIEWS = { "": "Tokens", audit: "Audit log" };

export function AccessTab({ route }: { route: Route }) {
  return (
    <Page title="Access" actions={<Views route={route} views={VIEWS} href={(view) => link("access", view)} />}>
      <Private reason="The tokens and the audit log show who uses this cluster." to="admin">
        {route.view === "audit" ? <AuditLog route={route} /> : <Tokens />}
      </Private>
    </Page>
  );
}
