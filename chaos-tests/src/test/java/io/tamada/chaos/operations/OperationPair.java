package io.tamada.chaos.operations;

import io.tamada.features.operations.PairCase;
import java.util.List;

/// Two operations, of which the second is requested while the first is active.
record OperationPair(PairCase first, PairCase second) {

    static OperationPair of(String first, String second) {
        return new OperationPair(OperationCatalog.named(first), OperationCatalog.named(second));
    }

    static List<OperationPair> all() {
        return OperationCatalog.CASES.stream()
                .flatMap(first ->
                        OperationCatalog.CASES.stream()
                                .map(second -> new OperationPair(first, second)))
                .toList();
    }

    OperationPair reversed() {
        return new OperationPair(second, first);
    }

    @Override
    public String toString() {
        return second + " during " + first;
    }
}
