<cib crm_feature_set="3.1.0" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="dc-deadtime" name="dc-deadtime" value="2s"/>
        <nvpair id="load-threshold" name="load-threshold" value="0%"/>
        <nvpair id="stonith-enabled" name="stonith-enabled" value="FENCING"/>
      </cluster_property_set>
    </crm_config>
    <nodes/>
    <resources>
      <primitive id="fence-NODE" class="stonith" type="fence_lab">
        <instance_attributes id="fence-NODE-attributes">
          <nvpair id="fence-NODE-hosts" name="pcmk_host_list" value="NODE"/>
        </instance_attributes>
        <operations>
          <op id="fence-NODE-monitor" name="monitor" interval="60s"/>
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="fence-NODE-elsewhere" rsc="fence-NODE" node="NODE" score="-INFINITY"/>
    </constraints>
  </configuration>
  <status/>
</cib>
