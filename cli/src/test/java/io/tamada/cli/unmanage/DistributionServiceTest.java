package io.tamada.cli.unmanage;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.SettingsReader;
import io.tamada.config.SettingsResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DistributionServiceTest {

    @TempDir Path root;

    private Path entry(String name, Path data, String start) throws IOException {
        Path directory = Files.createDirectories(root.resolve("etc").resolve(name));
        Files.createDirectories(data);
        Files.writeString(
                directory.resolve("postgresql.conf"),
                "port = 5432\ndata_directory = '%s'\n".formatted(data));
        Files.writeString(directory.resolve("start.conf"), start + "\n");
        return directory;
    }

    private DistributionService find(String scope, Path configDirectory) throws IOException {
        Files.createDirectories(root.resolve("data"));
        Path file =
                Files.writeString(
                        root.resolve("node.yml"),
                        """
                        scope: shop
                        name: db1
                        etcd3: {host: '127.0.0.1:1'}
                        restapi: {listen: '127.0.0.1:8008', connect_address: '127.0.0.1:8008'}
                        postgresql:
                          listen: 127.0.0.1:5432
                          connect_address: 127.0.0.1:5432
                          data_dir: %s
                          config_dir: %s
                          authentication: {superuser: {username: a}, replication: {username: b}}
                        """
                                .formatted(root.resolve("data"), configDirectory));
        var loaded = (SettingsResult.Loaded) SettingsReader.read(file, Map.of());
        return DistributionService.ofDebian(
                root.resolve("etc"), 17, scope, loaded.settings().postgresql());
    }

    @Test
    void theEmptyServerOfThePackageIsNeitherUsedNorLeftToStart() throws IOException {
        Path empty = entry("17/main", root.resolve("empty"), "auto");
        DistributionService service = find("main", root.resolve("data"));
        assertThat(service.unit()).isEqualTo("postgresql@17-main_2");
        assertThat(service.rivals()).containsExactly(empty.resolve("start.conf"));
    }

    @Test
    void aServerThatWasTakenOverGetsItsUnitBack() throws IOException {
        Path own = entry("17/main", root.resolve("data"), "auto");
        var expected = new DistributionService(true, "postgresql@17-main", own, List.of());
        assertThat(find("shop", own)).isEqualTo(expected);
        assertThat(find("shop", root.resolve("data"))).isEqualTo(expected);
    }

    @Test
    void anEntryOfAnEarlierVersionOrWithADashIsReplaced() throws IOException {
        assertThat(find("my-shop", entry("15/main", root.resolve("data"), "manual")).unit())
                .isEqualTo("postgresql@17-my_shop");
        assertThat(find("shop", entry("17/a-b", root.resolve("data"), "manual")).unit())
                .isEqualTo("postgresql@17-shop");
    }
}
