package dev.understudy.codebase;

import static java.util.Map.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** A package may use only the groups below its own, and the lower layers of its own group (docs/architecture.md). */
class LayersTest {
    /** From the bottom up. Each group is followed by its layers, and "." is the group's own package. */
    private static final List<String> GROUPS = List.of(
            "base vlog,replay,memory,timer",
            "data value,json schema engine monitor",
            "store disk record storage archive",
            "net socket tls wire client,rpc group",
            "serve role configuration access transact forward,timeline,verify health readiness",
            "relay replication host",
            "cluster file raft host",
            "pair protocol forward,peering,vote,register host",
            "server session drain manage assembly control,metrics http",
            "cli manual . instance agent,appctl,client,migrate,server,tool,witness understudy site");
    private static final Map<String, Integer> LAYERS = layers();

    /** Any mention of a class of ours, whether as a class, in a descriptor or in a generic signature. */
    private static final Pattern MENTION = Pattern.compile("dev/understudy/([a-z/]+)/");

    private static Map<String, Integer> layers() {
        Map<String, Integer> layers = new HashMap<>();
        int layer = 0;
        for (String group : GROUPS) {
            List<String> words = List.of(group.split(" "));
            for (String names : words.subList(1, words.size())) {
                layer++;
                for (String name : names.split(",", -1)) {
                    layers.put(name.equals(".") ? words.getFirst() : words.getFirst() + "/" + name, layer);
                }
            }
        }
        return layers;
    }

    @Test
    void packagesUseOnlyLowerLayers() {
        List<ClassModel> classes = Repository.mainClasses();
        assertFalse(classes.isEmpty(), "no compiled class was found");
        assertEquals(List.of(), offences(classes));
    }

    @Test
    void aClassThatLooksUpwardIsCaught() {
        ClassModel upward = classWithField("dev.understudy.data.value.Curious", "dev.understudy.data.engine.Row");
        assertEquals(
                List.of("dev/understudy/data/value/Curious (layer 2) mentions data/engine (layer 4)"), offences(List.of(upward)));
    }

    @Test
    void aClassThatUsesAHigherGroupIsCaught() {
        assertEquals(1, offences(List.of(classWithField("dev.understudy.cluster.host.Curious", "dev.understudy.pair.protocol.Event"))).size());
    }

    @Test
    void aClassThatLooksSidewaysIsCaught() {
        ClassModel sideways = classWithField("dev.understudy.data.json.Curious", "dev.understudy.data.value.Atom");
        assertEquals(
                List.of("dev/understudy/data/json/Curious (layer 2) mentions data/value (layer 2)"), offences(List.of(sideways)));
    }

    @Test
    void aPackageWithoutALayerIsCaught() {
        ClassModel homeless = classWithField("dev.understudy.attic.Trunk", "java.lang.Object");
        assertEquals(List.of("dev/understudy/attic/Trunk is in a package that has no layer"), offences(List.of(homeless)));
    }

    private static List<String> offences(List<ClassModel> classes) {
        List<String> offences = new ArrayList<>();
        for (ClassModel model : classes) {
            String name = model.thisClass().asInternalName();
            String own = Repository.packageOf(model);
            Integer layer = LAYERS.get(own);
            if (layer == null) {
                offences.add(name + " is in a package that has no layer");
                continue;
            }
            for (String other : packagesMentioned(model)) {
                int otherLayer = LAYERS.getOrDefault(other, Integer.MAX_VALUE);
                if (!other.equals(own) && otherLayer >= layer) {
                    offences.add("%s (layer %d) mentions %s (layer %d)".formatted(name, layer, other, otherLayer));
                }
            }
        }
        return offences;
    }

    private static TreeSet<String> packagesMentioned(ClassModel model) {
        TreeSet<String> packages = new TreeSet<>();
        for (PoolEntry entry : model.constantPool()) {
            if (entry instanceof Utf8Entry utf8) {
                Matcher matcher = MENTION.matcher(utf8.stringValue());
                while (matcher.find()) {
                    packages.add(matcher.group(1));
                }
            }
        }
        return packages;
    }

    private static ClassModel classWithField(String name, String fieldType) {
        byte[] bytes = ClassFile.of().build(
                ClassDesc.of(name),
                builder -> builder.withSuperclass(ConstantDescs.CD_Object)
                        .withField("field", ClassDesc.of(fieldType), ClassFile.ACC_PRIVATE));
        return ClassFile.of().parse(bytes);
    }
}
