# This is a patch. Do not apply it as a whole object, because that can remove your other settings.
# If Helm or Git manages Argo CD, add the key there instead.
apiVersion: v1
kind: ConfigMap
metadata:
  name: argocd-cm
data:
  resource.customizations.health.apps_DaemonSet: |
    local status, generation = obj.status or {}, obj.metadata.generation or 0
    if (status.observedGeneration or 0) < generation then
      return {status = "Progressing", message = "The new spec is not observed yet."}
    end

    -- The script applies to all DaemonSets. Those without a policy keep the result of the built-in check.
    -- With OnDelete, even an empty annotation is a policy.
    local policy = (obj.metadata.annotations or {})["daemonplan.dev/rollout-policy"]
    local onDelete = (obj.spec.updateStrategy or {}).type == "OnDelete"
    if policy == nil or (policy == "" and not onDelete) then
      local desired = status.desiredNumberScheduled or 0
      local done = (status.updatedNumberScheduled or 0) >= desired and (status.numberAvailable or 0) >= desired
      if onDelete or done then
        return {status = "Healthy"}
      end
      return {status = "Progressing", message = "Pods are outdated or unavailable."}
    end

    local is = {} -- the true conditions
    for _, condition in ipairs(status.conditions or {}) do
      if condition.status == "True" then
        is[condition.type] = condition
      end
    end
    local held = {Paused = true, AwaitingApproval = true, AwaitingAnalysis = true, PartitionReached = true, OutsideWindow = true}
    if is.Stalled then
      return {status = "Degraded", message = is.Stalled.message}
    elseif is.RolledOut and is.RolledOut.reason == "Generation" .. generation then
      return {status = "Healthy", message = is.RolledOut.message}
    elseif is.Reconciling and held[is.Reconciling.reason] then
      return {status = "Suspended", message = is.Reconciling.message}
    elseif is.Reconciling then
      return {status = "Progressing", message = is.Reconciling.message}
    end
    return {status = "Progressing", message = "No program has responded yet. If this lasts, check that one runs. Steer needs OnDelete, and the controller needs RollingUpdate."}
