extends Node3D
## A racer. The spawner places it, and sets its row.

const HUES = 12

var row: Scramble.GamePlayer


func _ready() -> void:
	var paint := StandardMaterial3D.new()
	paint.albedo_color = Color.from_hsv(float(row.id.hash() % HUES) / HUES, 0.7, 1)
	$Body.material_override = paint


func _process(_delta: float) -> void:
	$Tag.text = row.name
