# The two commands of a fresh machine are `make run` and `make test`; `make help` lists the rest.
# Every target needs JDK 25 and Maven and says so when one is missing.

MVN ?= mvn
PORT ?= 6640
SEED ?= 1
SECONDS ?= 60
MINUTES ?= 480
FORKS ?= 3
# Maven only starts other programs, so optimizing its own code would waste CPU time.
export MAVEN_OPTS ?= -XX:TieredStopAtLevel=1 -XX:+UseSerialGC

help:
	@echo "make run    build, then serve a sample database by a pair of servers in the foreground (PORT=$(PORT) and the next)"
	@echo "make demo-failover  build, then kill the active one of a pair under writers, and count what is lost (SERVERS=peer: of Open vSwitch's)"
	@echo "make test   install the Debian packages that the tests need (as root), then run the tests, but for the long ones"
	@echo "make test-long  the long tests, with the package, Pacemaker and an upgrade (FORKS=$(FORKS) test classes at a time)"
	@echo "make lint   check the Java sources with the compiler's warnings and Error Prone"
	@echo "make test-all  test, lint and test-long, as CI runs them"
	@echo "make soak MINUTES=60  run the random tests with fresh seeds"
	@echo "make overload SEED=1 MINUTES=20  run badly behaved clients against a standalone server, a pair, a cluster and a relay with small heaps"
	@echo "make test-packages  as root: build the packages, then install and use them as the manual says, on machines of their own with a real systemd"
	@echo "make test-newest  the tests that compare with Open vSwitch, and some with OVN, beside the newest version that Debian has"
	@echo "make test-pacemaker  as root: the tests with real Pacemaker clusters, which take a quarter of an hour"
	@echo "make test-pacemaker3  the same on Pacemaker 3, from Debian 13"
	@echo "make bench  build, then measure this server against the newest Open vSwitch's in turn (ROWS=, SERVERS=, ROUNDS=)"
	@echo "make bench-fleet  build, then measure a southbound database with up to 5,000 hypervisors, beside the newest Open vSwitch (ROWS=, SERVERS=)"
	@echo "make bench-night MINUTES=480  build, then see whether the memory of a server grows under hours of mixed load"
	@echo "make bench-failover  build, then measure pairs of servers through faults, as root (ROWS=, SERVERS=, ROUNDS=, SEED=)"
	@echo "make bench-cluster  build, then measure clusters of three servers against Open vSwitch's (ROWS=, SERVERS=, ROUNDS=)"
	@echo "make bench-distance MINUTES=10  as root: measure a pair and a cluster with 20 ms between hosts, and fail if the leader changes (DEPLOYMENT=)"
	@echo "make lab    build, then run a Pacemaker cluster of three nodes on this machine, as root, to look at and to break"
	@echo "make bench-pacemaker  build, then measure such clusters through incidents, ours beside OVN's agent, as root (ROWS=, SERVERS=, ROUNDS=, SEED=)"
	@echo "make simulate SEED=1 SEEDS=1000    play so many failovers with random faults; without SEEDS one, told in full"
	@echo "make simulate-cluster SEED=1 SECONDS=60    run whole clusters in one JVM through random faults, late messages and old files"
	@echo "make simulate-reverts  revert fixes one at a time, and check that the cluster simulator notices"
	@echo "make chaos SEED=1 SECONDS=60    a preset of the nemesis: overlapping faults on a pair with a witness"
	@echo "make chaos-cluster ROUNDS=1    a preset of the nemesis: process, network, disk and power faults in turn on a cluster"
	@echo "make drill SEED=1 ROUNDS=10    a preset of the nemesis: operator procedures, with each way to start servers (ACTS=, DEPLOYMENT=, OTHER=)"
	@echo "make nemesis SEED=1 MINUTES=120    build, then overlap operator actions with faults on pairs and clusters and check the history, as root"
	@echo "make test-upgrade  as root: build earlier releases from git, then upgrade a cluster and a pair with a witness from them under writers"
	@echo "make nemesis-reverts  as root: revert fixes one at a time, and check that the nemesis notices"
	@echo "make release-check  as root: run every suite that CI does not, and print one table (SUITES=, MINUTES=20 for each random run, SEED=)"
	@echo "make build  compile into target/ and make the class archives, without running tests"
	@echo "make packages  build target/*.deb and target/*.rpm, with a Java runtime of their own"
	@echo "make class-lists  note anew which classes the programs load, for the class archives"
	@echo "make man    write the man pages of docs/man, from the manuals in appliance/resources"
	@echo "make clean  remove target/"

run: tools target/understudy.jar
	@exec appliance/bin/sample $(PORT)

# Only the programs: no tests, and no class archives.
# Do not touch the jar: the archives are valid only for its modification time.
target/understudy.jar: pom.xml $(shell find appliance/java appliance/resources)
	$(MVN) -B -q process-classes

# Some tests end programs by signals that they would ignore under nohup, or in the background of a script.
WITH_SIGNALS = env --default-signal=HUP,INT,QUIT

test: tools
	@src/test/bin/install-packages
	$(WITH_SIGNALS) $(MVN) -B verify -DforkCount=$(FORKS)

LONG_TESTS_NEED = packages target/release-$(lastword $(RELEASES))/target/understudy.jar

test-long: tools
	@src/test/bin/install-packages pacemaker
	$(MAKE) $(LONG_TESTS_NEED)
	status=0; \
	$(WITH_SIGNALS) $(MVN) -B test -DexcludedGroups= -Dgroups=long -Dtest.jvm.options= -DforkCount=$(FORKS) || status=1; \
	$(WITH_SIGNALS) $(MVN) -B test -DexcludedGroups= -Dgroups=alone -Dserver.jvm.options= -DforkCount=1 && exit $$status

lint: tools
	$(MVN) -B -q dependency:build-classpath -Dmdep.outputFile=target/lint-class-path
	src/test/bin/lint target/lint-class-path

test-all:
	@.ci/run

soak: build
	@src/test/bin/install-packages pacemaker
	$(MAKE) $(LONG_TESTS_NEED)
	@exec $(WITH_SIGNALS) src/test/bin/soak $(if $(filter file,$(origin MINUTES)),60,$(MINUTES))

# Each of the four deployments gets a quarter of the time.
overload: build
	$(WITH_SIGNALS) $(MVN) -B test -DforkCount=1 -Dserver.jvm.options= -Dtest=BadClientsTest -Dseed=$(SEED) \
		-Dunderstudy.overload.seconds=$$((15 * $(if $(filter file,$(origin MINUTES)),20,$(MINUTES))))

test-packages: tools
	@src/test/bin/install-packages packages
	$(MAKE) packages
	$(MVN) -B test -DforkCount=1 -Dtest='*IT'

CLIENT_TESTS = OvnTest,ResumeTest,VsctlTest,PythonIdlTest,PythonIndexTest,FailoverClientsTest

test-newest: build target/newest-peer target/stable-peer
	@src/test/bin/install-packages
	$(WITH_SIGNALS) $(MVN) -B test -Dserver.jvm.options= -Dunderstudy.newest=target/newest-peer -Dunderstudy.differential.transactions=100000 \
		-Dtest='dev/understudy/endtoend/commands/*Test,dev/understudy/endtoend/differential/*Test,CompatibilityTest,LibovsdbTest,TlsMatrixTest,ControllerRequestsTest,$(CLIENT_TESTS)'
	$(MVN) -B test -Dserver.jvm.options= -Dunderstudy.newest=target/stable-peer -Dtest='$(CLIENT_TESTS)'
	$(MVN) -B test -Dserver.jvm.options= -Dunderstudy.differential.transactions=100000 -Dtest=DifferentialTest

target/newest-peer:
	src/test/bin/newest-peer $@

target/stable-peer:
	src/test/bin/newest-peer $@ trixie

test-pacemaker: tools
	@src/test/bin/install-packages pacemaker
	$(MVN) -B test -Dserver.jvm.options= -Dtest=PacemakerTest

test-pacemaker3: target/pacemaker3
	PACEMAKER_SYSTEM=$(CURDIR)/target/pacemaker3 $(MAKE) test-pacemaker

target/pacemaker3:
	src/test/bin/unpack-debian $@ trixie corosync corosync-qdevice pacemaker pacemaker-cli-utils crmsh pcs resource-agents

bench: build target/newest-peer
	@src/test/bin/install-packages
	@exec src/test/bin/bench --peer=$(CURDIR)/target/newest-peer/usr/sbin/ovsdb-server --rows=$(ROWS) --servers=$(SERVERS) --rounds=$(ROUNDS) $(BENCH)

bench-fleet: build target/newest-peer
	@src/test/bin/install-packages
	@exec src/test/bin/bench-fleet --ovn=target/newest-peer --peer=$(CURDIR)/target/newest-peer/usr/sbin/ovsdb-server --rows=$(ROWS) --servers=$(SERVERS) $(BENCH)

bench-night: build
	@src/test/bin/install-packages
	@exec src/test/bin/bench-night $(MINUTES) --servers=$(or $(SERVERS),ours) $(BENCH)

demo-failover: build
	@exec src/test/bin/demo-failover $(SERVERS)

bench-failover: build
	@src/test/bin/install-packages
	@exec src/test/bin/bench-failover --seed=$(if $(filter command line,$(origin SEED)),$(SEED)) --rows=$(ROWS) --servers=$(SERVERS) --rounds=$(ROUNDS) $(BENCH)

bench-cluster: build
	@src/test/bin/install-packages
	@exec src/test/bin/bench-cluster --rows=$(ROWS) --servers=$(SERVERS) --rounds=$(ROUNDS) $(BENCH)

bench-distance: build
	@src/test/bin/install-packages
	@exec src/test/bin/bench-distance $(if $(filter file,$(origin MINUTES)),10,$(MINUTES)) $(DEPLOYMENT)

lab: build
	@src/test/bin/install-packages pacemaker
	@exec src/test/bin/lab

bench-pacemaker: build
	@src/test/bin/install-packages pacemaker
	@exec src/test/bin/bench-pacemaker --seed=$(if $(filter command line,$(origin SEED)),$(SEED)) --rows=$(ROWS) --servers=$(SERVERS) --rounds=$(ROUNDS) $(BENCH)

chaos: build
	@src/test/bin/install-packages
	@exec src/test/bin/chaos $(SEED) $(SECONDS)

chaos-cluster: build
	@src/test/bin/install-packages
	@exec src/test/bin/chaos-cluster $(or $(ROUNDS),1) $(SEED)

drill: build
	@src/test/bin/install-packages
	@OTHER=$(OTHER) exec src/test/bin/drill $(SEED) $(or $(ROUNDS),10) $(ACTS)

nemesis: build
	@src/test/bin/install-packages pacemaker
	@exec src/test/bin/nemesis --seed=$(SEED) --minutes=$(if $(filter file,$(origin MINUTES)),$(if $(STEPS),0,120),$(MINUTES)) \
		--deployment=$(DEPLOYMENT) --steps=$(STEPS) --actions=$(ACTIONS) --faults=$(FAULTS) --maintenance=$(MAINTENANCE) --build=$(BUILD) --from=$(FROM)

RELEASES = 4e3a6f4 47ce2de c25a4d6

test-upgrade: build $(RELEASES:%=target/release-%/target/understudy.jar)
	@src/test/bin/install-packages
	for release in $(RELEASES); do \
		src/test/bin/nemesis --seed=$(SEED) --from=target/release-$$release --deployment=cluster3,witness --round-seconds=0 || exit; \
	done

# Only the programs of an earlier release: no tests, and no class archives.
target/release-%/target/understudy.jar:
	rm -rf target/release-$*
	mkdir -p target/release-$*
	git archive --output=target/release-$*.tar $*
	tar --extract --file=target/release-$*.tar --directory=target/release-$*
	rm target/release-$*.tar
	cd target/release-$* && { JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 $(MVN) -B -q process-classes || { rm -f target/understudy.jar; exit 1; }; }

nemesis-reverts: build
	@src/test/bin/install-packages
	@exec src/test/bin/nemesis-reverts

release-check: tools
	@exec src/test/bin/release-check

build: tools target/built

# Made anew when a file is newer than what was built last.
target/built: pom.xml $(shell find appliance ocf src)
	$(MVN) -B -q -DskipTests package
	@touch $@

packages: tools target/understudy.jar
	$(MVN) -B -q -Ppackages exec:exec@stage exec:exec@deb exec:exec@rpm
	@ls -l target/*.deb target/*.rpm

class-lists: build
	@rm -f target/built target/*.jsa
	@exec $$(appliance/bin/find-java) appliance/rehearsal/Rehearsal.java . appliance/package/classes

man: tools
	$(MVN) -B -q process-classes
	@exec $$(appliance/bin/find-java) -cp target/classes dev.understudy.cli.ManPages docs/man

clean: tools
	$(MVN) -B -q clean

tools:
	@java=$$(appliance/bin/find-java) && { [ -x "$${java}c" ] || { echo "needs JDK 25, not only its runtime: $${java}c is missing" >&2; exit 1; }; }
	@command -v $(MVN) > /dev/null || { echo "needs Maven, not found in PATH: apt-get install maven" >&2; exit 1; }

simulate: tools
	$(MVN) -B -q test-compile
	@exec "$$(appliance/bin/find-java)" -cp target/classes:target/test-classes dev.understudy.pair.simulator.Simulation $(SEED) $(SEEDS)

simulate-cluster: build
	@exec src/test/bin/simulate-cluster $(SEED) $(SECONDS)

simulate-reverts: build
	@exec src/test/bin/simulate-reverts

.PHONY: help run test test-long lint test-all soak overload test-newest test-pacemaker test-pacemaker3 test-packages packages class-lists bench bench-fleet bench-night bench-failover bench-cluster bench-distance bench-pacemaker lab demo-failover chaos chaos-cluster drill nemesis test-upgrade nemesis-reverts release-check build simulate simulate-cluster simulate-reverts man clean tools
