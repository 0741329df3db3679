package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import java.io.IOException;
import java.nio.file.Files;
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
        for (int node = 1; node <= 2; node++) {
            Launched.giveToPostgres(Files.createDirectory(nodes.clusters(node)));
        }
        nodes.tamada(
                1,
                "edit-config --force -s tamada.clusters.first_port="
                        + (10_000 + nodes.postgres % 1000 * 4));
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
}
