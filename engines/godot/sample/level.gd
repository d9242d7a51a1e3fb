extends Node3D
## The file from which the rules take their level. Its moving parts only serve as models for the obstacles.


func _ready() -> void:
	for model: MeshInstance3D in find_children("*", "MeshInstance3D"):
		model.visible = not (model.name.contains("-kinematic") or model.name.contains("-rigid"))


## Gives an obstacle the shape of its model. The file has no nested nodes, so a node's number is its index.
func dress(instance: MeshInstance3D, obstacle: Scramble.Obstacle) -> void:
	var model: MeshInstance3D = get_child(obstacle.node)
	instance.mesh = model.mesh
	instance.scale = model.scale
