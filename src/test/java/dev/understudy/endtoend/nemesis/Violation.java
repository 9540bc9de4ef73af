package dev.understudy.endtoend.nemesis;

/** A property did not hold. */
record Violation(Check check, String detail) {
    @Override
    public String toString() {
        return check + ": " + detail;
    }
}
