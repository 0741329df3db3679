package io.tamada.dcs.grpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.WireFormat;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/// The methods of etcd that return values. Their responses are decoded one key at a time within a
/// [ResponseBudget], whereas the generated code would first copy all values into the heap.
final class BoundedKvMethods {

    static final MethodDescriptor<RangeRequest, RangeResponse> RANGE =
            bounded(KVGrpc.getRangeMethod(), BoundedKvMethods::range);

    static final MethodDescriptor<TxnRequest, TxnResponse> TXN =
            bounded(KVGrpc.getTxnMethod(), BoundedKvMethods::txn);

    private static final ExtensionRegistryLite NO_EXTENSIONS =
            ExtensionRegistryLite.getEmptyRegistry();

    private interface MessageDecoder<M> {
        M decode(CodedInputStream in, ResponseBudget budget) throws IOException;
    }

    private BoundedKvMethods() {}

    private static <Q, R> MethodDescriptor<Q, R> bounded(
            MethodDescriptor<Q, R> method, MessageDecoder<R> decoder) {
        var marshaller =
                new MethodDescriptor.Marshaller<R>() {
                    @Override
                    public InputStream stream(R response) {
                        return method.streamResponse(response);
                    }

                    @Override
                    public R parse(InputStream bytes) {
                        try {
                            return decoder.decode(
                                    CodedInputStream.newInstance(bytes), new ResponseBudget());
                        } catch (IOException malformed) {
                            throw new UncheckedIOException(malformed);
                        }
                    }
                };
        return method.toBuilder(method.getRequestMarshaller(), marshaller).build();
    }

    private static RangeResponse range(CodedInputStream in, ResponseBudget budget)
            throws IOException {
        RangeResponse.Builder response = RangeResponse.newBuilder();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (WireFormat.getTagFieldNumber(tag)) {
                case RangeResponse.HEADER_FIELD_NUMBER ->
                        in.readMessage(response.getHeaderBuilder(), NO_EXTENSIONS);
                case RangeResponse.KVS_FIELD_NUMBER ->
                        response.addKvs(
                                budget.admit(in.readMessage(KeyValue.parser(), NO_EXTENSIONS)));
                default -> in.skipField(tag);
            }
        }
        return response.build();
    }

    private static TxnResponse txn(CodedInputStream in, ResponseBudget budget) throws IOException {
        TxnResponse.Builder response = TxnResponse.newBuilder();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (WireFormat.getTagFieldNumber(tag)) {
                case TxnResponse.HEADER_FIELD_NUMBER ->
                        in.readMessage(response.getHeaderBuilder(), NO_EXTENSIONS);
                case TxnResponse.SUCCEEDED_FIELD_NUMBER -> response.setSucceeded(in.readBool());
                case TxnResponse.RESPONSES_FIELD_NUMBER ->
                        response.addResponses(nested(in, budget, BoundedKvMethods::operation));
                default -> in.skipField(tag);
            }
        }
        return response.build();
    }

    private static ResponseOp operation(CodedInputStream in, ResponseBudget budget)
            throws IOException {
        ResponseOp.Builder response = ResponseOp.newBuilder();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (WireFormat.getTagFieldNumber(tag)) {
                case ResponseOp.RESPONSE_RANGE_FIELD_NUMBER ->
                        response.setResponseRange(nested(in, budget, BoundedKvMethods::range));
                case ResponseOp.RESPONSE_TXN_FIELD_NUMBER ->
                        response.setResponseTxn(nested(in, budget, BoundedKvMethods::txn));
                case ResponseOp.RESPONSE_PUT_FIELD_NUMBER ->
                        in.readMessage(response.getResponsePutBuilder(), NO_EXTENSIONS);
                case ResponseOp.RESPONSE_DELETE_RANGE_FIELD_NUMBER ->
                        in.readMessage(response.getResponseDeleteRangeBuilder(), NO_EXTENSIONS);
                default -> in.skipField(tag);
            }
        }
        return response.build();
    }

    private static <M> M nested(
            CodedInputStream in, ResponseBudget budget, MessageDecoder<M> decoder)
            throws IOException {
        int outerLimit = in.pushLimit(in.readRawVarint32());
        M message = decoder.decode(in, budget);
        in.popLimit(outerLimit);
        return message;
    }
}
