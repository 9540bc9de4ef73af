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
ifdef UNDERSTUDY_JAVA
export JAVA_HOME := $(UNDERSTUDY_JAVA:/bin/java=)
endif

define HELP
Build and run:
  run               serve a sample database from a pair, on PORT=$(PORT) and the next port
  demo-failover     kill a pair's active server and count lost writes (SERVERS=peer for Open vSwitch)
  lab *             run a three-node Pacemaker cluster on this machine
  build             compile into target/ and build the class archives
  packages          build the .deb and the .rpm in target/
  release           build the packages, a tarball, an SBOM and checksums in target/release (SIGNING_KEY=)
  man               regenerate docs/man
  class-lists       regenerate the class lists for the class archives
  clean             remove target/

Test:
  test *            install the tests' Debian packages and run the short tests (FORKS=$(FORKS) classes at a time)
  test-long *       run the long scripted tests
  lint              run the compiler's warnings and Error Prone
  fuzz              run a coverage-guided fuzzer on the parsers (MINUTES=30, TARGETS=)
  test-all *        run test, lint and test-long, as CI does
  release-check *   run every suite that CI does not (SUITES=, MINUTES=20, SEED=)
  test-packages *   test the release, the container image and the manual on temporary machines
  test-s3 *         back up to an S3 server on loopback
  test-newest       compare with Debian's newest Open vSwitch and OVN, and at length with the installed ones
  test-pacemaker *  test on real Pacemaker clusters
  test-pacemaker3 * do the same with Pacemaker 3
  test-upgrade *    upgrade from the last release during faults

Test with random faults (SEED=$(SEED)):
  nemesis *         overlap operator actions with faults, and check the history (MINUTES=120)
  chaos *           inject overlapping faults into a pair with a witness (SECONDS=$(SECONDS))
  chaos-cluster *   inject process, network, disk and power faults into a cluster (ROUNDS=1)
  drill *           run operator procedures (ROUNDS=10, ACTS=, DEPLOYMENT=, OTHER=)
  overload          run badly behaved clients against servers with small heaps (MINUTES=20)
  simulate          simulate one failover with a full trace, or many (SEEDS=)
  simulate-cluster  simulate clusters in one JVM (SECONDS=$(SECONDS))
  soak *            run the tests that need idle cores, then repeat the random ones with fresh seeds (MINUTES=60)
  nemesis-reverts * revert fixes one at a time, and check that the nemesis fails
  simulate-reverts  do the same with the cluster simulator

Benchmark (most take ROWS=, SERVERS= and ROUNDS=):
  bench             one server, compared with Open vSwitch
  bench-width       the CPU time of every request, command and page at two sizes, compared with Open vSwitch
  bench-cluster     three-member clusters, compared with Open vSwitch
  bench-fleet       a southbound database with up to 5,000 simulated hypervisors
  bench-failover *  pairs during faults (SEED=)
  bench-pacemaker * Pacemaker clusters during faults, compared with OVN's agent (SEED=)
  bench-distance *  a pair and a cluster with 20 ms between hosts (MINUTES=10, DEPLOYMENT=)
  bench-manual *    measure and rewrite the tables of docs/performance.md (TABLES=, ROUNDS=3)
  bench-night       memory growth under mixed load (MINUTES=$(MINUTES))

* needs root
endef

help:
	@:$(info $(HELP))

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

# The commit of the last release, from which the upgrade tests start.
LAST_RELEASE = 552e7d89
LONG_TESTS_NEED = packages target/release-$(LAST_RELEASE)/target/understudy.jar

test-long: tools
	@src/test/bin/install-packages pacemaker
	$(MAKE) $(LONG_TESTS_NEED)
	$(WITH_SIGNALS) $(MVN) -B test -DexcludedGroups=soak -Dgroups=long -Dtest.jvm.options= -DforkCount=$(FORKS)

lint: tools
	$(MVN) -B -q dependency:build-classpath -Dmdep.outputFile=target/lint-class-path
	src/test/bin/lint target/lint-class-path

test-all:
	@.ci/run

soak: build
	@src/test/bin/install-packages pacemaker
	$(MAKE) $(LONG_TESTS_NEED)
	@exec $(WITH_SIGNALS) src/test/bin/soak $(if $(filter file,$(origin MINUTES)),60,$(MINUTES))

fuzz: build
	@MVN=$(MVN) exec src/test/bin/fuzz $(if $(filter file,$(origin MINUTES)),30,$(MINUTES)) $(TARGETS)

# Each of the four deployments gets a quarter of the time.
overload: build
	$(WITH_SIGNALS) $(MVN) -B test -DforkCount=1 -Dserver.jvm.options= -Dtest=BadClientsTest -Dseed=$(SEED) \
		-Dunderstudy.overload.seconds=$$((15 * $(if $(filter file,$(origin MINUTES)),20,$(MINUTES))))

test-packages: tools
	@src/test/bin/install-packages packages
	$(MAKE) release target/release-$(LAST_RELEASE)/understudy.deb
	$(MVN) -B test -DforkCount=1 -Dtest='*IT'

test-s3: build
	@src/test/bin/install-packages
	$(MVN) -B -q dependency:copy -Dartifact=org.gaul:s3proxy:3.0.0:jar:jar-with-dependencies -DoutputDirectory=target/s3-server
	$(MVN) -B test -Dtest='ScheduledBackupTest#aServerIsRebuiltFromS3'

CLIENT_TESTS = OvnTest,ResumeTest,VsctlTest,PythonIdlTest,PythonIndexTest,FailoverClientsTest

test-newest: build target/newest-peer target/stable-peer
	@src/test/bin/install-packages
	$(WITH_SIGNALS) $(MVN) -B test -Dserver.jvm.options= -Dunderstudy.newest=target/newest-peer -Dunderstudy.differential.transactions=100000 \
		-Dtest='dev/understudy/endtoend/commands/*Test,dev/understudy/endtoend/differential/*Test,CompatibilityTest,LibovsdbTest,TlsMatrixTest,ControllerRequestsTest,OvnRecorderTest,$(CLIENT_TESTS)'
	$(MVN) -B test -Dserver.jvm.options= -Dunderstudy.newest=target/stable-peer -Dtest='$(CLIENT_TESTS)'
	$(MVN) -B test -Dserver.jvm.options= -Dunderstudy.differential.transactions=100000 -Dtest=DifferentialTest,CommandLinesTest,FailoverClientsTest,DeployersTest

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

bench-width: build target/newest-peer
	@src/test/bin/install-packages
	@exec src/test/bin/bench-width --peer=$(CURDIR)/target/newest-peer/usr/sbin/ovsdb-server '--rows=$(ROWS)' --servers=$(SERVERS) $(BENCH)

bench-fleet: build target/newest-peer
	@src/test/bin/install-packages
	@exec src/test/bin/bench-fleet --ovn=target/newest-peer --peer=$(CURDIR)/target/newest-peer/usr/sbin/ovsdb-server \
		--rows=$(ROWS) --servers=$(SERVERS) --rounds=$(ROUNDS) $(BENCH)

bench-manual: build target/newest-peer target/bench-manual/root
	@src/test/bin/install-packages pacemaker
	@exec "$$(appliance/bin/find-java)" -cp target/test-classes dev.understudy.bench.ManualTables target/bench-manual \
		target/bench-manual/root/usr/lib/understudy/bin/ovsdb-server target/newest-peer $(or $(ROUNDS),3) $(TABLES)

# The .deb, unpacked and with the class archives that its installation builds. A changed product discards the saved results.
target/bench-manual/root: pom.xml $(shell find appliance ocf -type f)
	$(MAKE) packages
	rm -rf $(@D)
	mkdir $(@D)
	dpkg-deb --extract target/understudy_*.deb $@
	$@/usr/lib/understudy/link-classes
	touch $@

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

test-upgrade: build target/release-$(LAST_RELEASE)/target/understudy.jar
	@src/test/bin/install-packages
	src/test/bin/nemesis --seed=$(SEED) --from=target/release-$(LAST_RELEASE) --deployment=cluster3,witness --round-seconds=0

# Only the programs of a release: no tests, and no class archives.
target/release-%/target/understudy.jar:
	rm -rf target/release-$*
	mkdir -p target/release-$*
	git archive --output=target/release-$*.tar $*
	tar --extract --file=target/release-$*.tar --directory=target/release-$*
	rm target/release-$*.tar
	cd target/release-$* && { JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 $(MVN) -B -q process-classes || { rm -f target/understudy.jar; exit 1; }; }

# The Debian package of a release. gzip is faster than its default compression.
target/release-%/understudy.deb: target/release-%/target/understudy.jar
	cd $(@D) && $(MVN) -B -q -Ppackages -Dpackage.compression=gzip exec:exec@stage exec:exec@deb
	cp $(@D)/target/understudy_*.deb $@

.PRECIOUS: target/release-%/target/understudy.jar

nemesis-reverts: build
	@src/test/bin/install-packages
	@exec src/test/bin/nemesis-reverts

release-check: tools
	@exec src/test/bin/release-check

build: tools target/built

target/built: pom.xml $(shell find appliance ocf src)
	$(MVN) -B -q -DskipTests package
	@touch $@

packages: tools target/understudy.jar
	$(MVN) -B -q -Ppackages exec:exec@stage exec:exec@deb exec:exec@rpm
	@ls -l target/*.deb target/*.rpm

release: packages
	$(MVN) -B -q -Ppackages cyclonedx:makeBom exec:exec@release
	appliance/package/checksums target/release "$$SIGNING_KEY"
	@ls -l target/release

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
	@exec "$$(appliance/bin/find-java)" -cp 'target/classes:target/test-classes:target/lib/*:target/test-lib/*' \
		dev.understudy.pair.simulator.Simulation $(SEED) $(SEEDS)

simulate-cluster: build
	@exec src/test/bin/simulate-cluster $(SEED) $(SECONDS)

simulate-reverts: build
	@exec src/test/bin/simulate-reverts

.PHONY: help run test test-long lint test-all soak fuzz overload test-s3 test-newest test-pacemaker test-pacemaker3 test-packages packages release class-lists bench bench-width bench-fleet bench-manual bench-night bench-failover bench-cluster bench-distance bench-pacemaker lab demo-failover chaos chaos-cluster drill nemesis test-upgrade nemesis-reverts release-check build simulate simulate-cluster simulate-reverts man clean tools
