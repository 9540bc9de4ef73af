package dev.understudy.pair.peering;

/** Records of another server do not lead to where it says they do: one of the two has a damaged copy. */
final class BrokenChainException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    BrokenChainException(String message) {
        super(message, null, false, false);
    }
}
