package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.core.membership.EtcdGenerations;
import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.KnownCluster;
import io.tamada.core.membership.NodeAddress;
import io.tamada.core.membership.NodeId;
import io.tamada.core.port.NodeFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VolumeFilesTest {

    @TempDir Path volume;

    @Test
    void aNodeIsTheSameForAsLongAsItsVolumeLives() throws Exception {
        NodeId first = new VolumeFiles(volume).identity();
        assertThat(new VolumeFiles(volume).identity()).isEqualTo(first);
    }

    @Test
    void aDamagedIdentityMakesNoNewNode() throws Exception {
        Files.writeString(volume.resolve("node-id"), "");
        assertThatThrownBy(() -> new VolumeFiles(volume).identity())
                .isInstanceOf(IOException.class)
                .hasMessageContaining("node-id");
    }

    @Test
    void whatIsRememberedIsReadBack() {
        VolumeFiles files = new VolumeFiles(volume);
        assertThat(files.read()).isEqualTo(new NodeFiles.StoredCluster.None());
        NodeId id = new NodeId("0123456789abcdef0123456789abcdef");
        KnownCluster known =
                new KnownCluster(
                        -5,
                        Long.MIN_VALUE,
                        List.of(
                                new EtcdMember(
                                        7,
                                        id.value(),
                                        List.of("https://10.0.0.1:2380"),
                                        List.of("https://10.0.0.1:2379"),
                                        true)),
                        List.of(
                                new KnownCluster.KnownNode(
                                        id, new NodeAddress("10.0.0.1", 8008, 5432, 2379, 2380))),
                        id,
                        new EtcdGenerations(1, 179_000_000_002L, 3));
        assertThat(files.write(known)).isTrue();
        assertThat(new VolumeFiles(volume).read())
                .isEqualTo(new NodeFiles.StoredCluster.Known(known));
    }

    @Test
    void aNodeIsTheOnlyMemberOfEtcdOnlyIfItHasRecordedNoOther() {
        VolumeFiles files = new VolumeFiles(volume);
        EtcdMember own = new EtcdMember(7, "own", List.of(), List.of(), false);
        EtcdMember learner = new EtcdMember(8, "", List.of(), List.of(), true);
        assertThat(NodeVolume.isOnlyEtcdMember(volume)).isFalse();
        assertThat(files.write(new KnownCluster(1, 7, List.of(own), List.of(), null))).isTrue();
        assertThat(NodeVolume.isOnlyEtcdMember(volume)).isTrue();
        assertThat(files.write(new KnownCluster(1, 7, List.of(own, learner), List.of(), null)))
                .isTrue();
        assertThat(NodeVolume.isOnlyEtcdMember(volume)).isFalse();
        // A node that is about to join knows only the member of another node.
        assertThat(files.write(new KnownCluster(1, 0, List.of(own), List.of(), null))).isTrue();
        assertThat(NodeVolume.isOnlyEtcdMember(volume)).isFalse();
    }

    @Test
    void aDamagedMemoryIsATraceOfAnEarlierLife() throws Exception {
        Files.writeString(volume.resolve("known-cluster.json"), "{\"cluster\":");
        assertThat(new VolumeFiles(volume).read())
                .isInstanceOf(NodeFiles.StoredCluster.Unreadable.class);
        Files.writeString(volume.resolve("known-cluster.json"), "{}");
        assertThat(new VolumeFiles(volume).read())
                .isInstanceOf(NodeFiles.StoredCluster.Unreadable.class);
    }
}
