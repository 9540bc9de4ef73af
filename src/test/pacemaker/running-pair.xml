<cib crm_feature_set="3.1.0" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0" have-quorum="true" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="stonith-enabled" name="stonith-enabled" value="On"/>
        <!-- properties -->
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1"/>
      <node id="2" uname="n2"/>
    </nodes>
    <resources>
      <primitive id="fence" class="stonith" type="fence_lab"/>
      <primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2"/>
      <clone id="nb-clone">
        <meta_attributes id="meta">
          <nvpair id="promotable" name="promotable" value="true"/>
          <!-- meta -->
        </meta_attributes>
        <primitive id="nb" class="ocf" provider="understudy" type="ovsdb"/>
      </clone>
    </resources>
    <constraints>
      <rsc_colocation id="vip-with-nb" rsc="vip" with-rsc="nb-clone" with-rsc-role="Promoted" score="INFINITY"/>
      <!-- locations -->
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" crmd="online" in_ccm="true" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="s1" name="master-nb" value="1000"/>
          <!-- n1 -->
        </instance_attributes>
      </transient_attributes>
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="nb" class="ocf" provider="understudy" type="ovsdb">
            <lrm_rsc_op id="nb_last_0" rc-code="0" operation="promote" interval="0" op-status="0" call-id="1" transition-key="1:1:0:00000000-0000-0000-0000-000000000000"/>
          </lrm_resource>
          <lrm_resource id="vip" class="ocf" provider="heartbeat" type="IPaddr2">
            <lrm_rsc_op id="vip_last_0" rc-code="0" operation="start" interval="0" op-status="0" call-id="1" transition-key="1:1:0:00000000-0000-0000-0000-000000000000"/>
          </lrm_resource>
          <lrm_resource id="fence" class="stonith" type="fence_lab">
            <lrm_rsc_op id="fence_last_0" rc-code="0" operation="monitor" interval="0" op-status="0" call-id="1" transition-key="1:1:7:00000000-0000-0000-0000-000000000000"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="n2" crmd="online" in_ccm="true" join="member" expected="member">
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="s2" name="master-nb" value="100"/>
          <!-- n2 -->
        </instance_attributes>
      </transient_attributes>
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="nb" class="ocf" provider="understudy" type="ovsdb">
            <lrm_rsc_op id="nb_last_0" rc-code="0" operation="start" interval="0" op-status="0" call-id="1" transition-key="1:1:0:00000000-0000-0000-0000-000000000000"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
