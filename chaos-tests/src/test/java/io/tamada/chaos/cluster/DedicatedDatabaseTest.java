package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// Uses a dedicated database from a machine that has no node of its cluster.
@Tag("slow")
@Isolated("it starts two clusters")
class DedicatedDatabaseTest {

    private final SetupNodes nodes = new SetupNodes();

    @AfterEach
    void close() throws IOException {
        nodes.close();
    }

    @Test
    @Thorough
    void everyMachineFindsTheDatabaseAndItsDropRemovesTheCluster() throws IOException {
        nodes.run(nodes.first("").lastLine() + nodes.own(2));
        nodes.allowClusters(1, 2);
        nodes.assertRefused(2, "db create shop --plan small", 2, "expected --dedicated");
        nodes.assertRefused(2, "db create shop --dedicated --plan huge", 2, "plan: found 'huge'");

        String created =
                nodes.tamada(2, "db create shop --dedicated --nodes 1 --extension pg_trgm");
        assertThat(created).contains("is writable", "DATABASE_URL=", "shop-ca.pem");
        assertThat(nodes.clusters(2).resolve("shop")).doesNotExist();
        assertThat(created)
                .contains(
                        nodes.tamada(2, "db create shop --dedicated")
                                .lines()
                                .findFirst()
                                .orElseThrow());

        nodes.tamada(2, "db create blog");
        nodes.tamada(2, "db attach shop --app web");
        nodes.assertRefused(
                2,
                "db attach blog --app web --as DATABASE",
                1,
                "from the database shop in the cluster shop");
        assertThat(nodes.tamada(2, "db attach blog --app web")).contains("DATABASE_BLOG_URL=");
        assertThat(nodes.tamada(2, "db list"))
                .containsPattern("blog +. main .*web")
                .containsPattern("shop +. shop .*web");
        assertThat(
                        nodes.tamada(
                                2,
                                "db run web -- sh -c 'for url in \"$DATABASE_URL\" \"$DATABASE_BLOG_URL\"; do psql -XAt \"$url\" -c \"SHOW cluster_name\"; done'"))
                .isEqualTo("shop\nmain");

        nodes.tamada(2, "db detach shop --app web --cluster shop");
        assertThat(nodes.tamada(2, "db env web")).doesNotContain("/shop?");
        nodes.assertRefused(2, "db drop shop --confirm blog", 2, "Nothing was changed");
        nodes.assertRefused(2, "db drop shop --confirm shop", 1, "no backup repository");
        assertThat(nodes.tamada(2, "db drop shop --no-backup <<< shop"))
                .contains("together with its cluster");
        nodes.tamada(2, "db undrop shop");
        assertThat(nodes.tamada(2, "db psql shop -- -XAtc 'SELECT 1'")).isEqualTo("1");
        assertThat(nodes.tamada(2, "db drop shop --now --no-backup --confirm shop"))
                .contains("The cluster shop no longer exists");
        assertThat(nodes.clusters(1)).isEmptyDirectory();
    }

    @Test
    @Thorough
    void anAttachmentToAFollowerPreventsItsDestructionAndSurvivesAnUnfollow() throws IOException {
        nodes.first("");
        nodes.allowClusters(1);
        nodes.tamada(1, "db create orders");
        nodes.tamada(1, "db psql orders -- -c 'CREATE TABLE kept AS SELECT 42'");
        nodes.tamada(1, "db attach orders --app web");
        nodes.tamada(1, "cluster follow main reports");

        assertThat(nodes.tamada(1, "db attach orders --app web --cluster reports --as REPORTS"))
                .contains("REPORTS_URL=", ":%d/orders".formatted(nodes.firstClusterPort()));
        assertThat(nodes.tamada(1, "db list"))
                .contains("web, web (reports)")
                .containsOnlyOnce("orders_owner");
        String query =
                "db run web -- sh -c 'for url in \"$DATABASE_URL\" \"$REPORTS_URL\"; do psql -XAt \"$url\" -c \"SELECT current_setting(\\$\\$cluster_name\\$\\$), pg_is_in_recovery(), * FROM kept\"; done'";
        assertThat(nodes.tamada(1, query)).isEqualTo("main|f|42\nreports|t|42");
        nodes.assertRefused(
                1,
                "cluster destroy reports --confirm reports",
                1,
                "tamada db detach orders --app web --cluster reports");
        nodes.assertRefused(
                1, "db create other --cluster reports", 1, "in the cluster that it follows");

        nodes.tamada(1, "db detach orders --app web --cluster reports");
        assertThat(nodes.tamada(1, "db env web"))
                .contains("DATABASE_URL=")
                .doesNotContain("REPORTS");
        nodes.tamada(1, "db attach orders --app web --cluster reports --as REPORTS");
        String url =
                nodes.run("tamada -c db1.yml db url orders --app web --cluster reports 2>/dev/null")
                        .lastLine();
        String before = nodes.tamada(1, "db env web");

        nodes.tamada(1, "cluster unfollow reports");
        assertThat(nodes.tamada(1, "db env web")).isEqualTo(before);
        assertThat(nodes.tamada(1, query)).isEqualTo("main|f|42\nreports|f|42");
        String command =
                "psql '%s' -XAtc 'SELECT current_setting($$cluster_name$$), * FROM kept'"
                        .formatted(url);
        assertThat(nodes.run(command).lastLine()).isEqualTo("reports|42");
        assertThat(nodes.tamada(1, "db show orders")).doesNotContain("REPORTS_URL");
    }
}
