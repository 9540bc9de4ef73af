package dev.understudy.data.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A relay refuses a write for the client's rights and locks, and never for the rows of its copy. */
class ScreeningTest {
    private static final String WAIT = "{'op':'wait','table':'T','where':[],'columns':['n'],'until':'==','rows':[],'timeout':%d}";
    /** Each fails on the rows that are here, and could succeed on others. */
    private static final List<String> ROW_DEPENDENT = List.of(WAIT.formatted(0), Stage.insert("T", 1, "'n':2"), Stage.insert("T", 2, "'n':9"),
            Stage.insert("T", 2, "'ref':@7"), "{'op':'mutate','table':'T','where':[],'mutations':[['n','+=',1]]}");
    private static final String FORBIDDEN = Stage.insert("RBAC_Role", 9, "");

    private final Stage stage = Stage.of("""
            'RBAC_Role':{'isRoot':true,'columns':{'name':{'type':'string'},
             'permissions':{'type':{'key':'string','value':{'type':'uuid','refTable':'RBAC_Permission'},'min':0}}}},
            'RBAC_Permission':{'columns':{'authorization':{'type':'string'},'insert_delete':{'type':'boolean'},'update':{'type':'string'}}},
            'T':{'isRoot':true,'indexes':[['n']],'columns':{'n':{'type':{'key':{'type':'integer','maxInteger':9}}},
             'ref':{'type':{'key':{'type':'uuid','refTable':'T'},'min':0}}}}""");

    @BeforeEach
    void fill() {
        stage.play(Stage.insert("RBAC_Permission", 3, "'insert_delete':true,'update':'n'"),
                Stage.insert("RBAC_Role", 4, "'name':'r','permissions':['map',[['T',@3]]]"), Stage.insert("T", 1, "'n':9"));
        stage.screens = true;
    }

    private void passes(String... operations) {
        String before = stage.contents();
        String results = stage.play(operations);
        assertInstanceOf(TransactOutcome.Committed.class, stage.outcome, results);
        assertEquals(before, stage.contents());
    }

    private void fails(String error, String... operations) {
        String results = stage.play(operations);
        assertInstanceOf(TransactOutcome.Failed.class, stage.outcome, results);
        assertTrue(results.contains("'error':'" + error + "'"), results);
    }

    @Test
    void anUnrestrictedClientIsRefusedOnlyForALock() {
        ROW_DEPENDENT.forEach(this::passes);
        passes(WAIT.formatted(1000), FORBIDDEN);
        passes(Stage.insert("OnlyInANewerSchema", 1, ""));
        fails("not owner", WAIT.formatted(0), "{'op':'assert','lock':'l'}", FORBIDDEN);
    }

    @Test
    void aRoleIsCheckedAlsoAfterAnOperationThatFailsHere() {
        stage.access = RoleBasedAccess.of(stage.database, "r", "ann");
        for (String operation : ROW_DEPENDENT) {
            passes(operation);
            fails("permission error", operation, FORBIDDEN);
        }
        fails("syntax error", Stage.insert("OnlyInANewerSchema", 1, ""));
    }

    @Test
    void aClientWithARoleWaitsOnTheCopy() {
        stage.access = RoleBasedAccess.of(stage.database, "r", "ann");
        stage.play(WAIT.formatted(1000), Stage.insert("T", 2, ""));
        assertInstanceOf(TransactOutcome.Waiting.class, stage.outcome);
    }

    @Test
    void noWriteOfAReaderPasses() {
        stage.readOnly = true;
        ROW_DEPENDENT.forEach(operation -> fails("not allowed", operation, FORBIDDEN));
    }
}
