package io.tamada.dcs.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EtcdErrorsTest {

    private static CallAttempt.CallFailure kind(Status.Code code, String text) {
        return EtcdErrors.kindOf(Status.fromCode(code).withDescription("etcdserver: " + text));
    }

    @Test
    void aTextMeansTheSameWhateverCodeAVersionOfEtcdGivesIt() {
        for (Status.Code code :
                new Status.Code[] {Status.Code.UNAVAILABLE, Status.Code.FAILED_PRECONDITION}) {
            assertThat(kind(code, "rpc not supported for learner"))
                    .isEqualTo(CallAttempt.CallFailure.LEARNER);
            assertThat(kind(code, "not capable")).isEqualTo(CallAttempt.CallFailure.UNAVAILABLE);
            assertThat(kind(code, "no leader")).isEqualTo(CallAttempt.CallFailure.NO_LEADER);
            assertThat(kind(code, "unhealthy cluster")).isEqualTo(CallAttempt.CallFailure.REJECTED);
        }
    }

    @Test
    void whatNoTextTellsIsToldByTheCode() {
        assertThat(kind(Status.Code.FAILED_PRECONDITION, "too many learner members in cluster"))
                .isEqualTo(CallAttempt.CallFailure.REJECTED);
        assertThat(kind(Status.Code.NOT_FOUND, "requested lease not found"))
                .isEqualTo(CallAttempt.CallFailure.LEASE_NOT_FOUND);
        assertThat(kind(Status.Code.NOT_FOUND, "member not found"))
                .isEqualTo(CallAttempt.CallFailure.REJECTED);
        assertThat(kind(Status.Code.UNAVAILABLE, "leader changed"))
                .isEqualTo(CallAttempt.CallFailure.UNAVAILABLE);
        assertThat(kind(Status.Code.RESOURCE_EXHAUSTED, "too many requests"))
                .isEqualTo(CallAttempt.CallFailure.UNAVAILABLE);
        assertThat(kind(Status.Code.RESOURCE_EXHAUSTED, "mvcc: database space exceeded"))
                .isEqualTo(CallAttempt.CallFailure.REJECTED);
        assertThat(kind(Status.Code.UNAUTHENTICATED, "invalid auth token"))
                .isEqualTo(CallAttempt.CallFailure.TOKEN_REFUSED);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Received unexpected EOS on empty DATA frame from server",
                "Abrupt GOAWAY closed sent stream. HTTP/2 error code: NO_ERROR",
                "HTTP status code 200\nmissing content-type in response headers\ntrailers: Metadata()"
            })
    void aShutdownOfEtcdIsDescribedWithoutTheDetailsOfTheProtocol(String text) {
        assertThat(EtcdErrors.describe(Status.INTERNAL.withDescription(text)))
                .isEqualTo("the server has closed the connection");
    }

    private static String told(String reason) {
        return EtcdErrors.describe(
                Status.UNAVAILABLE
                        .withDescription("io exception")
                        .withCause(new SSLHandshakeException(reason)));
    }

    @Test
    void aHandshakeThatABusyMachineHasNotFinishedIsNoFaultOfCertificates() {
        assertThat(told("Received fatal alert: decrypt_error")).doesNotContain("certificates");
        assertThat(told("handshake timed out after 10000ms"))
                .contains("handshake timed out")
                .doesNotContain("certificates");
        assertThat(told("Connection closed while SSL/TLS handshake was in progress"))
                .doesNotContain("certificates");
        assertThat(told("Received fatal alert: bad_certificate")).contains("certificates");
        assertThat(told("General OpenSslEngine problem")).contains("certificates");
    }
}
