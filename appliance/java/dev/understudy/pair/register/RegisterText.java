package dev.understudy.pair.register;

import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.Position;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What is said to a register program and by it, in lines of words with blanks between them. Asked is {@code read DATABASE} and {@code propose DATABASE
 * VALUE}; answered is {@code DATABASE VALUE}, or {@code DATABASE - WHY} when the register cannot be reached. A value is {@code VERSION EPOCH ACTIVE
 * SERVER[,SERVER]... [HELD]}: those in sync, and up to where they had everything on disk, {@code LINEAGE:INDEX:ID}. Before the first promotion it is {@code 0}.
 */
public final class RegisterText {
    private static final int LEAST_VALUE_WORDS = 4;
    private static final String FAULT_PREFIX = "- ";

    private RegisterText() {}

    static String questions(Map<String, Register> proposals) {
        StringBuilder text = new StringBuilder();
        proposals.forEach((database, next) -> text.append(next.version() == 0 ? "read " + database : "propose " + database + " " + value(next)).append('\n'));
        return text.toString();
    }

    static RegisterBackend.Answer parseAnswer(String text) {
        return text.startsWith(FAULT_PREFIX) ? new RegisterBackend.Answer(null, text.substring(FAULT_PREFIX.length()))
                : new RegisterBackend.Answer(parse(text), null);
    }

    static String value(Register register) {
        return register.version() == 0 ? "0" : register.version() + " " + register.epoch().number() + " " + register.epoch().active() + " "
                + register.inSync().stream().map(ServerId::name).collect(Collectors.joining(","))
                + (register.held() == null ? "" : " " + register.held().lineage() + ":" + register.held().index() + ":" + register.held().id());
    }

    /**
     * Reads a value.
     *
     * @throws IllegalArgumentException when it is none
     */
    static Register parse(String value) {
        if (value.equals("0")) {
            return Register.NONE;
        }
        String[] words = value.split(" ");
        if (words.length != LEAST_VALUE_WORDS && words.length != LEAST_VALUE_WORDS + 1) {
            throw new IllegalArgumentException("\"" + value + "\" does not have the form VERSION EPOCH ACTIVE-SERVER IN-SYNC-SERVERS [POSITION]");
        }
        TreeSet<ServerId> inSync = new TreeSet<>();
        for (String name : words[3].split(",")) {
            inSync.add(new ServerId(name));
        }
        Register register = new Register(number(words[0]), new Epoch(number(words[1]), new ServerId(words[2])), inSync,
                words.length > LEAST_VALUE_WORDS ? position(words[LEAST_VALUE_WORDS]) : null);
        if (register.version() < 1 || register.epoch().number() < 1) {
            throw new IllegalArgumentException("the first two numbers of \"" + value + "\", its version and epoch, must be at least 1");
        }
        return register;
    }

    private static Position position(String word) {
        String[] parts = word.split(":");
        UuidAtom lineage = parts.length == 3 ? UuidAtom.parse(parts[0]) : null;
        UuidAtom id = parts.length == 3 ? UuidAtom.parse(parts[2]) : null;
        if (lineage == null || id == null) {
            throw new IllegalArgumentException("the position \"" + word + "\" does not have the form UUID:NUMBER:UUID");
        }
        return new Position(lineage, number(parts[1]), id);
    }

    private static long number(String word) {
        try {
            return Long.parseLong(word);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("\"" + word + "\" is not a number");
        }
    }
}
