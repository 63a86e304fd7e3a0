package mirror_test

// modules contains the modules below k8s.io that the generator downloads.
var modules = []string{"kubernetes", "api", "apimachinery", "client-go", "component-helpers", "kube-scheduler", "kubectl"}

// catalogs contains the sections with names and values, and our files that depend on them.
var catalogs = []struct {
	title string
	ours  []string
	lines func(*tree) []string
}{
	{
		"Fields and values of a DaemonSet and its template",
		[]string{"internal/hashtext/versions.go", "daemonset/dump/fields.go", "daemonset/internal/method/pull.go", "internal/kube/resources.go"},
		func(t *tree) []string { return t.fields("api/apps/v1", "DaemonSet") },
	},
	{
		"Values that only the validation names",
		[]string{"placement/fit/support.go"},
		func(t *tree) []string { return t.switchValues("kubernetes/pkg/apis/core/validation/validation.go") },
	},
	{
		"Declared node features",
		[]string{"placement/fit/support.go"},
		func(t *tree) []string { return t.features("component-helpers/nodedeclaredfeatures/features") },
	},
	{
		"Reasons of the kubelet for a rejection",
		[]string{"daemonset/status/events.go"},
		func(t *tree) []string { return t.reasons("kubernetes/pkg/kubelet") },
	},
}

// sources contains the files of Kubernetes whose rules we state again, or rely on.
var sources = []source{
	// The DaemonSet controller.
	{"kubernetes/pkg/controller/daemon/daemon_controller.go", []string{
		"daemonset/compute.go: *.syncDaemonSet *.updateDaemonSet",
		"daemonset/manage.go: *.manage *.podsShouldBeOnNode podByCreationTimestampAndPhase.* getUnscheduledPodsWithoutNode",
		"daemonset/claim.go: *.getDaemonPods *.resolveControllerRef",
		"daemonset/cluster_load.go: *.getNodesToDaemonPods",
		"daemonset/options.go: BurstReplicas",
		"daemonset/plan.go: *Reason",
		"daemonset/pod_template.go: NewPod",
		"daemonset/status.go: *.updateDaemonSetStatus",
		"daemonset/events/index.go: *.getDaemonSetsFor*",
		"daemonset/events/node.go: *.addNode *.updateNode *.syncNodeUpdate shouldIgnoreNodeUpdate",
		"daemonset/events/pod.go: *.addPod *.updatePod *.deletePod",
		"daemonset/events/revision.go: *.addHistory *.updateHistory *.deleteHistory",
		"placement/matcher.go: NodeShouldRunDaemonPod nodeShouldRunDaemonPod predicates",
		"placement/tolerations.go: daemonPodTolerations",
		"backoff/backoff.go: failedPodsBackoffKey BackoffGCInterval",
		"clusterapi/pods.go: *.syncNodes",
		"clusterapi/status.go: storeDaemonSetStatus StatusUpdateRetries",
		"clusterapi/runner.go: *",
	}},
	{"kubernetes/pkg/controller/daemon/update.go", []string{
		"rollout/evaluate.go daemonset/update.go: *.rollingUpdate findUpdatedPodsOnNode",
		"rollout/budget.go: *.updatedDesiredNodeCounts",
		"daemonset/internal/revisiondata/data.go: Match getPatch",
		"daemonset/history_changes.go: *.cleanupHistory *.dedupCurHistories",
		"daemonset/history.go clusterapi/revisions.go: *.snapshot",
		"daemonset/history.go: *",
	}},
	{"kubernetes/pkg/controller/daemon/util/daemonset_util.go", []string{
		"daemonset/daemonset.go: GetTemplateGeneration",
		"daemonset/pod.go: IsPodUpdated",
		"placement/pin.go: GetTargetNodeName ReplaceDaemonSetPodNodeNameNodeAffinity",
		"placement/tolerations.go: AddOrUpdateDaemonPodTolerations",
		"rollout/budget.go: AllowsSurge SurgeCount UnavailableCount",
		"daemonset/pod_template.go: *",
	}},
	{"kubernetes/pkg/controller/controller_ref_manager.go", []string{
		"daemonset/claim.go: BaseControllerRefManager.* *.ClaimPods *.ClaimControllerRevisions",
		"clusterapi/claims.go: *.AdoptPod *.ReleasePod *.*ControllerRevision RecheckDeletionTimestamp ownerRef* GenerateDeleteOwnerRef*",
	}},
	{"kubernetes/pkg/controller/controller_utils.go", []string{
		"expectations/expectations.go: ExpectationsTimeout ControllerExpectations.* ControlleeExpectations.*",
		"clusterapi/pods.go: SlowStartInitialBatchSize RealPodControl.*",
		"daemonset/pod_template.go: GetPodFromTemplate getPods*",
		"daemonset/claim.go: FilterPodsByOwner",
		"daemonset/internal/revisiondata/data.go: ComputeHash",
	}},
	{"kubernetes/pkg/util/hash/hash.go", []string{"daemonset/internal/revisiondata/data.go: *"}},
	{"apimachinery/pkg/api/resource/quantity.go", []string{
		"internal/hashtext/versions.go: ParseQuantity Quantity.String Quantity.DeepCopy Quantity.*arshalJSON Quantity.RoundUp",
	}},
	{"kubernetes/pkg/api/v1/pod/util.go", []string{
		"rollout/node.go: IsPodAvailable",
		"internal/kube/kube.go: IsPodReady* IsPod*Terminal GetPodReadyCondition GetPodCondition*",
	}},
	{"kubernetes/cmd/kube-controller-manager/app/apps.go", []string{"backoff/backoff.go: newDaemonSetController"}},
	{"client-go/util/flowcontrol/backoff.go", []string{"backoff/backoff.go: newBackoff Backoff.*"}},
	{"api/core/v1/toleration.go", []string{"placement/tolerations.go: *"}},
	{"kubernetes/pkg/apis/core/v1/helper/helpers.go", []string{
		"placement/tolerations.go: AddOrUpdateTolerationInPodSpec",
		"placement/fit/resources.go: Is*ResourceName Is*NativeResource",
	}},
	{"component-helpers/scheduling/corev1/helpers.go", []string{"placement/tolerations.go: *Taint *Taints"}},
	{"component-helpers/scheduling/corev1/nodeaffinity/nodeaffinity.go", []string{"placement/affinity.go: *"}},

	// The API server.
	{"kubernetes/pkg/apis/apps/v1/defaults.go", []string{"daemonset/internal/defaults/defaults.go: SetDefaults_DaemonSet"}},
	{"kubernetes/pkg/apis/apps/v1/zz_generated.defaults.go", []string{"daemonset/internal/defaults/defaults.go: SetObjectDefaults_DaemonSet"}},
	{"kubernetes/pkg/apis/apps/v1/conversion.go", []string{"daemonset/diff/apply.go: *DaemonSet*"}},
	{"kubernetes/pkg/apis/apps/validation/validation.go", []string{"daemonset/daemonset.go clusterapi/fake/validation.go: *DaemonSet* *Percent*"}},
	{"kubernetes/pkg/registry/apps/daemonset/strategy.go", []string{
		"daemonset/diff/apply.go daemonset/control/abort.go clusterapi/policy_rollback.go: *.PrepareFor*",
	}},
	{"kubernetes/pkg/apis/core/v1/defaults.go", []string{
		"internal/kube/resources.go daemonset/internal/defaults/pod.go: SetDefaults_Pod",
		"placement/fit/requests.go: defaultPodRequests defaultHugePagePodLimits",
		"placement/fit/hostports.go daemonset/internal/defaults/pod.go: defaultHostNetworkPorts",
		"daemonset/internal/defaults/volume.go: SetDefaults_Volume *VolumeSource *Projection *ClaimSpec",
		"daemonset/internal/defaults/defaults.go: *_PodSpec *_Container *_Probe *_ResourceList *_HTTPGetAction *_ObjectFieldSelector defaultHTTP*",
	}},
	{"kubernetes/pkg/api/pod/util.go", []string{
		"placement/fit/requests.go: [dD]efault*PodLevel*",
		"daemonset/diff/apply.go daemonset/internal/revisiondata/network.go: *Template* dropDisabledFields *Network*",
	}},
	{"kubernetes/pkg/apis/core/validation/validation.go", []string{
		"placement/fit/resources.go: ValidateContainerResourceName",
		"daemonset/internal/method/inplace.go: ValidatePodUpdate",
		"daemonset/internal/method/pull.go: validateSeccompProfile*",
	}},
	{"kubernetes/pkg/registry/core/pod/strategy.go", []string{
		"rollout/pod_patch.go: updatePodGeneration",
		"placement/fit/requests.go: podStrategy.PrepareForCreate",
		"daemonset/internal/defaults/pod.go: mutatePodAffinity mutateTopologySpreadConstraints applyLabelKeysToLabelSelector applyMatchLabelKeys*",
	}},
	{"kubernetes/pkg/apis/scheduling/types.go", []string{"internal/kube/kube.go: HighestUserDefinablePriority System*Critical*"}},
	{"kubernetes/plugin/pkg/admission/limitranger/admission.go", []string{
		"daemonset/internal/capacity/admission.go: defaultContainerResourceRequirements merge*",
	}},
	{"kubernetes/plugin/pkg/admission/priority/admission.go", []string{
		"daemonset/internal/capacity/admission.go: *.admitPod *.establishPriority *.getDefaultPriority*",
	}},
	{"kubernetes/plugin/pkg/admission/runtimeclass/admission.go", []string{"daemonset/internal/capacity/admission.go: setOverhead setScheduling"}},

	// The scheduler.
	{"component-helpers/resource/helpers.go", []string{"placement/fit/requests.go placement/fit/resize.go: *"}},
	{"kubernetes/pkg/scheduler/framework/types.go", []string{
		"placement/fit/occupancy.go: PodInfo.CalculateResource NodeInfo.update NodeInfo.updateUsedPorts",
	}},
	{"kubernetes/pkg/scheduler/framework/plugins/noderesources/fit.go", []string{
		"placement/fit/resources.go: computePodResourceRequest Fit.Filter Fits fitsRequest",
		"placement/fit/devices.go: shouldDelegateResourceToDRA",
	}},
	{"kubernetes/pkg/scheduler/framework/plugins/nodeports/node_ports.go", []string{"placement/fit/hostports.go: *Filter Fits fitsPorts"}},
	{"kubernetes/pkg/scheduler/util/utils.go", []string{"placement/fit/hostports.go: GetHostPorts"}},
	{"kube-scheduler/framework/types.go", []string{"placement/fit/hostports.go: HostPortInfo.CheckConflict HostPortInfo.sanitize"}},
	{"kubernetes/pkg/scheduler/framework/plugins/nodedeclaredfeatures/nodedeclaredfeatures.go", []string{"placement/fit/support.go: *Filter"}},
	{"kubernetes/pkg/scheduler/framework/plugins/nodevolumelimits/csi.go", []string{
		"placement/fit/volumelimits.go: *.Filter *.filterAttachableVolumes getVolumeLimits",
	}},
	{"kubernetes/pkg/scheduler/framework/plugins/volumerestrictions/volume_restrictions.go", []string{
		"placement/fit/volumes.go: isVolumeConflict haveOverlap satisfy*",
	}},
	{"kubernetes/pkg/scheduler/framework/plugins/volumezone/volume_zone.go", []string{
		"placement/fit/volumezones.go: *.Filter *.getPVTopologies topologyLabels translateToGALabel",
	}},
	{"kubernetes/pkg/scheduler/framework/plugins/defaultpreemption/default_preemption.go", []string{
		"daemonset/internal/capacity/preempt.go: *.SelectVictimsOnNode *.PodEligibleToPreemptOthers *.isPreemptionAllowed",
	}},
	{"kubernetes/pkg/scheduler/eventhandlers.go", []string{"daemonset/status/events.go: AdmissionCheck"}},

	// The kubelet, and the garbage collection of pods.
	{"kubernetes/pkg/kubelet/lifecycle/predicate.go", []string{
		"placement/fit/support.go: rejectPodAdmissionBasedOnOS*",
		"daemonset/internal/capacity/check.go: *.Admit *generalFilter removeMissingExtendedResources",
	}},
	{"kubernetes/pkg/kubelet/eviction/eviction_manager.go", []string{"placement/fit/conditions.go daemonset/status/failures.go: *.Admit"}},
	{"kubernetes/pkg/kubelet/types/pod_update.go", []string{"placement/fit/conditions.go: IsCriticalPod*"}},
	{"kubernetes/pkg/apis/core/v1/helper/qos/qos.go", []string{"placement/fit/conditions.go: *"}},
	{"kubernetes/pkg/kubelet/preemption/preemption.go", []string{
		"daemonset/internal/capacity/preempt.go: *.HandleAdmissionFailure getPodsToPreempt*",
	}},
	{"kubernetes/pkg/kubelet/kubelet.go", []string{"daemonset/status/crash.go: *CrashLoopBackOff*"}},
	{"kubernetes/pkg/kubelet/kubelet_pods.go", []string{
		"daemonset/internal/method/inplace.go rollout/pod_patch.go: *.convertToAPIContainerStatuses",
	}},
	{"kubernetes/pkg/kubelet/container/helpers.go", []string{
		"daemonset/internal/method/inplace.go: ShouldContainerBeRestarted HashContainer pickFieldsToHash",
	}},
	{"kubernetes/pkg/kubelet/kuberuntime/kuberuntime_manager.go", []string{
		"daemonset/internal/method/inplace.go: containerChanged *.computePodActions",
		"daemonset/status/crash.go: *.doBackOff",
	}},
	{"kubernetes/pkg/kubelet/prober/prober_manager.go", []string{
		"daemonset/internal/method/inplace.go: *.UpdatePodStatus *.isContainerStarted *.setReadyStateOnKubeletRestart",
	}},
	{"kubernetes/pkg/kubelet/prober/worker.go", []string{"daemonset/internal/method/inplace.go: *.doProbe"}},
	{"kubernetes/pkg/controller/podgc/gc_controller.go", []string{
		"daemonset/simulate/tasks.go: gcCheckPeriod quarantineTime *.gcOrphaned *.discoverDeletedNodes",
	}},

	// kubectl.
	{"kubectl/pkg/polymorphichelpers/rollout_status.go", []string{"daemonset/status/daemonset.go: DaemonSet*"}},
	{"kubectl/pkg/polymorphichelpers/rollback.go", []string{
		"clusterapi/policy_rollback.go daemonset/control/abort.go: DaemonSet* daemonSetMatch getDaemonSetPatch findHistory",
	}},
	{"kubectl/pkg/polymorphichelpers/objectrestarter.go", []string{"daemonset/internal/revisiondata/restart.go: *"}},
	{"kubectl/pkg/cmd/apply/patcher.go", []string{"daemonset/diff/merge.go: *.patchSimple *.buildStrategicMergeFromBuiltins"}},
	{"kubectl/pkg/drain/filters.go", []string{
		"daemonset/internal/method/pull.go examples/drain/gate/gate.go: Helper.* hasLocalStorage isControllerRefDaemonSet",
	}},
}
