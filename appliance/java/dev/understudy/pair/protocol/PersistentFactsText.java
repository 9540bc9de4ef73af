package dev.understudy.pair.protocol;

import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.Position;
import dev.understudy.store.record.PositionText;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The form of {@link PersistentFacts} as JSON. What is missing is as in {@link PersistentFacts#NONE}, and what is unknown is passed over, so that versions of
 * this program can read each other's.
 */
public final class PersistentFactsText {
    private PersistentFactsText() {}

    /** Writes facts as a value. */
    public static void write(JsonWriter writer, PersistentFacts facts) {
        writer.beginObject();
        write(writer.name("seen"), facts.seen());
        writer.name("register").beginObject();
        writer.name("version").value(facts.register().version());
        write(writer.name("epoch"), facts.register().epoch());
        write(writer.name("in_sync"), facts.register().inSync());
        if (facts.register().held() != null) {
            PositionText.write(writer.name("held"), facts.register().held());
        }
        writer.endObject();
        write(writer.name("begun"), facts.begun());
        write(writer.name("members"), facts.members());
        if (facts.committed() != null) {
            PositionText.write(writer.name("committed"), facts.committed());
        }
        write(writer.name("committed_in"), facts.committedIn());
        writer.name("lives").value(facts.lives());
        writer.name("demoted").value(facts.demoted());
        writer.name("has_lost").value(facts.hasLost());
        writer.name("reached").beginArray();
        facts.reached().forEach(writer::value);
        writer.endArray();
        writer.name("branches").beginArray();
        for (Ancestry.Branch branch : facts.ancestry().branches()) {
            write(writer.beginObject().name("epoch"), branch.epoch());
            writer.name("parent").value(branch.parent()).name("began").value(branch.beganMs()).name("basis").value(branch.basis().word()).endObject();
        }
        writer.endArray();
        write(writer.name("holders"), facts.ancestry().holders());
        writer.name("loses_writes").value(facts.ancestry().losesWrites());
        writer.endObject();
    }

    /** Writes an epoch as a value. */
    public static void write(JsonWriter writer, Epoch epoch) {
        writer.beginObject();
        writer.name("number").value(epoch.number());
        writer.name("active").value(epoch.active().name());
        writer.endObject();
    }

    private static void write(JsonWriter writer, SortedSet<ServerId> servers) {
        writer.beginArray();
        servers.forEach(server -> writer.value(server.name()));
        writer.endArray();
    }

    /**
     * Reads facts that are the next value.
     *
     * @throws JsonException when the value is none
     */
    public static PersistentFacts read(JsonReader reader) {
        Epoch seen = PersistentFacts.NONE.seen();
        Register register = PersistentFacts.NONE.register();
        Epoch begun = PersistentFacts.NONE.begun();
        SortedSet<ServerId> members = PersistentFacts.NONE.members();
        Position committed = null;
        Epoch committedIn = PersistentFacts.NONE.committedIn();
        long lives = 0;
        boolean demoted = false;
        boolean hasLost = false;
        SortedSet<String> reached = new TreeSet<>();
        List<Ancestry.Branch> branches = new ArrayList<>();
        SortedSet<ServerId> holders = new TreeSet<>();
        boolean losesWrites = false;
        reader.beginObject();
        while (reader.nextMember()) {
            switch (reader.name()) {
                case "seen" -> seen = readEpoch(reader);
                case "register" -> register = readRegister(reader);
                case "begun" -> begun = readEpoch(reader);
                case "members" -> members = readServers(reader);
                case "committed" -> committed = PositionText.read(reader);
                case "committed_in" -> committedIn = readEpoch(reader);
                case "lives" -> lives = reader.readLong();
                case "demoted" -> demoted = reader.readBoolean();
                case "has_lost" -> hasLost = reader.readBoolean();
                case "reached" -> readRemotes(reader, reached);
                case "branches" -> readBranches(reader, branches);
                case "holders" -> holders = readServers(reader);
                case "loses_writes" -> losesWrites = reader.readBoolean();
                default -> reader.skipValue();
            }
        }
        return new PersistentFacts(seen, register, begun, members, committed, committedIn, (int) lives, demoted, hasLost, reached,
                new Ancestry(branches, holders, losesWrites));
    }

    private static void readBranches(JsonReader reader, List<Ancestry.Branch> branches) {
        reader.beginArray();
        while (reader.nextElement()) {
            Epoch epoch = Epoch.NONE;
            long parent = 0;
            long beganMs = 0;
            Ancestry.Basis basis = Ancestry.Basis.PROVEN;
            reader.beginObject();
            while (reader.nextMember()) {
                switch (reader.name()) {
                    case "epoch" -> epoch = readEpoch(reader);
                    case "parent" -> parent = reader.readLong();
                    case "began" -> beganMs = reader.readLong();
                    case "basis" -> basis = Ancestry.Basis.of(reader.readString());
                    default -> reader.skipValue();
                }
            }
            branches.add(new Ancestry.Branch(epoch, parent, beganMs, basis));
        }
    }

    private static void readRemotes(JsonReader reader, SortedSet<String> remotes) {
        reader.beginArray();
        while (reader.nextElement()) {
            remotes.add(reader.readString());
        }
    }

    private static Register readRegister(JsonReader reader) {
        long version = 0;
        Epoch epoch = Epoch.NONE;
        SortedSet<ServerId> inSync = new TreeSet<>();
        Position held = null;
        reader.beginObject();
        while (reader.nextMember()) {
            switch (reader.name()) {
                case "version" -> version = reader.readLong();
                case "epoch" -> epoch = readEpoch(reader);
                case "in_sync" -> inSync = readServers(reader);
                case "held" -> held = PositionText.read(reader);
                default -> reader.skipValue();
            }
        }
        try {
            return new Register(version, epoch, inSync, held);
        } catch (IllegalArgumentException e) {
            throw new JsonException(e.getMessage());
        }
    }

    /** Reads an epoch that is the next value. */
    public static Epoch readEpoch(JsonReader reader) {
        long number = 0;
        ServerId active = Epoch.NONE.active();
        reader.beginObject();
        while (reader.nextMember()) {
            switch (reader.name()) {
                case "number" -> number = reader.readLong();
                case "active" -> active = new ServerId(reader.readString());
                default -> reader.skipValue();
            }
        }
        return new Epoch(number, active);
    }

    private static SortedSet<ServerId> readServers(JsonReader reader) {
        TreeSet<ServerId> servers = new TreeSet<>();
        reader.beginArray();
        while (reader.nextElement()) {
            servers.add(new ServerId(reader.readString()));
        }
        return servers;
    }
}
