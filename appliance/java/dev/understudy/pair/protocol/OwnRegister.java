package dev.understudy.pair.protocol;

import dev.understudy.serve.role.Register;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The register of a server that asks nobody: what its participant knows, which it remembers before it acts on it. Others learn of it from this server only,
 * so that only a person can know what a promotion elsewhere may lack.
 */
public final class OwnRegister implements RegisterStore {
    private final Supplier<Register> known;

    /** @param known what {@link Participant#register} says; asked by the thread that asks this store */
    public OwnRegister(Supplier<Register> known) {
        this.known = known;
    }

    @Override
    public void read(Consumer<Register> answer) {
        answer.accept(known.get());
    }

    @Override
    public void propose(Register next, Consumer<Register> answer) {
        Register present = known.get();
        answer.accept(next.version() == present.version() + 1 ? next : present);
    }
}
