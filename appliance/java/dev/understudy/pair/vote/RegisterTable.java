package dev.understudy.pair.vote;

import dev.understudy.serve.role.Register;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/**
 * The registers of all databases: what the log of commands leads to. All voters come to the same table, since nothing but the commands goes in.
 * Used by one thread at a time.
 */
final class RegisterTable {
    private TreeMap<String, Register> registers = new TreeMap<>();

    /**
     * Takes a command.
     *
     * @return the registers that it speaks of, as they are after it; those that never took a value are {@link Register#NONE}
     */
    TreeMap<String, Register> apply(RegisterCommand command) {
        TreeMap<String, Register> answer = new TreeMap<>();
        switch (command) {
            case RegisterCommand.Ask ask -> ask.databases().forEach(database -> answer.put(database, get(database)));
            case RegisterCommand.Propose(String database, Register next) -> {
                if (isNext(get(database), next) && (registers.containsKey(database) || registers.size() < RegisterCodec.DATABASES_LIMIT)) {
                    registers.put(database, next);
                }
                answer.put(database, get(database));
            }
        }
        return answer;
    }

    /** A version follows another by one; its epoch is the same or a later one. */
    private static boolean isNext(Register present, Register next) {
        return next.version() == present.version() + 1
                && (next.epoch().equals(present.epoch()) || next.epoch().number() > present.epoch().number());
    }

    private Register get(String database) {
        return registers.getOrDefault(database, Register.NONE);
    }

    Map<String, Register> all() {
        return new TreeMap<>(registers);
    }

    byte[] snapshot() {
        return RegisterCodec.encode(registers);
    }

    /** @throws IOException when this is no snapshot; the table is then as before */
    void restore(byte[] snapshot) throws IOException {
        registers = RegisterCodec.registers(snapshot);
    }
}
